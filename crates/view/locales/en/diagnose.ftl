## Choosing the logs of a real cluster

diagnose-hint = See who led, when nobody did, and what the members reported at that time, from the logs of etcd, Consul, Vault, Nomad or raft-rs. Include the log of every member if you can.
diagnose-private = The logs are read in your browser, and nothing is uploaded.
diagnose-help = Read the guide
diagnose-choose = Choose files…
diagnose-drop = or drop them anywhere on this page.
diagnose-paste = Or paste lines here
diagnose-text = Diagnose pasted lines
diagnose-pasted = pasted
diagnose-reading = Reading the logs: { $percent }%
diagnose-error = { $error } ({ $help }).
diagnose-unreadable = { $name } could not be read.
diagnose-examples = Real incidents
diagnose-example-etcd = One link is cut, and PreVote is off
diagnose-example-nomad = Two of three servers are killed

## The report

diagnose-source = Logs of { $system }, read in your browser and not uploaded
diagnose-findings = Findings
diagnose-suggestions = Suggestions
diagnose-limits = Limits of this report
diagnose-files = Files read
diagnose-add = Add logs…
diagnose-warnings = Warnings and errors
diagnose-similar = { $count } similar lines
diagnose-omitted = Further messages that are not shown: { $count }
diagnose-evidence = Evidence for finding { $number }
diagnose-leaders = Leaders
diagnose-elections = Elections
diagnose-events = Events
diagnose-more-rows = Only the first { $count } rows are shown.
diagnose-scenario = Watch a similar case in the simulator
diagnose-copy = Copy report
diagnose-copied = Copied
diagnose-not-copied = The browser did not allow copying.
diagnose-save = Save picture
diagnose-back = Choose other logs
