## The page of a lab with a form

form-how = How this is calculated
form-library = This lab measures the Raftworks library. Other implementations differ.
form-differences = Compare with etcd and Consul
form-measuring = Measuring… { $percent }%
form-invalid = { $field }: { $problem }.

field-servers = Servers
field-round-trip = Round-trip time
field-election-timeout = Election timeout
field-heartbeat = Heartbeat interval
field-disk = Disk write
preset-etcd = Use etcd’s default timing

table-measurements = Measurements
heading-p50 = p50 (ms)
heading-p90 = p90 (ms)
heading-p99 = p99 (ms)

## A saved chart and its CSV

export-png = Save as PNG
export-svg = Save as SVG
export-csv = Save as CSV
export-failed = The browser could not make the PNG. Save the chart as SVG instead.
export-input = { $label }: { $value }
export-library = Simulated with the Raftworks library. Other implementations differ.
column-min-timeout = Min election timeout
column-max-timeout = Max election timeout

## Invalid values, also of the CLI's options

expected-percentage = expected 0% to 100% with the percent sign, such as 1%
expected-fraction = expected a percentage or a number from 0 to 1, such as 1% or 0.01
expected-servers = expected a list of server IDs, such as 1,2,3
expected-ids = expected server IDs, not a count: write 1,2,3 for three servers, or "{ $id }," for only server { $id }
expected-lower-ids = expected server IDs from 1 to { $max }
expected-number = expected a number from { $min } to { $max }
expected-duration = expected a duration from { $min } to { $max }
expected-range = expected a range, such as 150ms..300ms
expected-choice = expected one of { $choices }
expected-shorter-heartbeat = expected less than the shortest election timeout
expected-fewer-values = expected at most { $max } values
expected-commas = expected commas between the values
expected-with-mistake = { $expected }; { $mistake }
listed-twice = server { $id } is listed twice
