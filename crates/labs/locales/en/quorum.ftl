## The fault tolerance lab

quorum-question = Which failures does my cluster survive?
field-voters = Voters (IDs)
field-sites = Sites
field-server-downtime = Downtime of a server
field-site-downtime = Downtime of a site
field-down = Failed servers in the link
field-to = Change voters to (IDs)
preset-one-site = One site
preset-two-sites = Two sites
preset-three-sites = Three sites
preset-replace = Replace a failed server

quorum-press = Press a server or a site to fail or restore it.
quorum-site = Site { $letter }
quorum-no-site = No site
quorum-fail = Fail
quorum-restore = Restore
quorum-fail-site = Site { $letter }: fail all its servers
quorum-restore-site = Site { $letter }: restore all its servers
quorum-fail-server = Fail S{ $id }
quorum-server-running = running
quorum-server-failed = failed
quorum-server-non-voter = no vote
quorum-running = Running voters: { $running } of { $voters }. A quorum needs { $needed }.

quorum-tolerates =
    { $count ->
        [0] The cluster tolerates no server failure.
        [1] The cluster tolerates 1 server failure.
       *[other] The cluster tolerates { $count } server failures.
    }
quorum-tolerates-more =
    { $count ->
        [0] With { $servers } down, the cluster keeps running, but tolerates no further failure.
        [1] With { $servers } down, the cluster tolerates 1 more failure.
       *[other] With { $servers } down, the cluster tolerates { $count } more failures.
    }
quorum-critical-site = { $tolerance } Losing site { $letter } stops it.
quorum-critical-sites = { $tolerance } Losing site { $others } or { $last } stops it.
quorum-no-critical-site = { $tolerance } Losing any one site leaves a quorum.
quorum-lost = With { $servers } down, the cluster has no quorum.
quorum-site-sizes = The numbers are server IDs, not counts: for sites of those sizes, write { $example }
quorum-invalid-sites = { $problem }. { $advice }
quorum-sites-omit = No site has { $servers }. { $advice }.
quorum-two-sites = With two sites, one always has at least half of the voters, and the other cannot continue without it. To survive the loss of any site, use three that each have fewer than half of the voters, such as 2, 2 and 1.
quorum-availability =
    { $down ->
        [0] Availability is { $percent }, which is { $downtime } of downtime per year.
       *[other] Without a repair, availability is { $percent }, which is { $downtime } of downtime per year.
    }
quorum-no-plan = There is no membership plan: { $reason }.
quorum-method = These numbers are calculated for any Raft with majority quorums. Servers and sites fail independently, and failed servers stay down. A server outside the listed sites fails only by itself. Downtime is the time without a quorum, and excludes failovers.

quorum-plan = Membership plan
quorum-sites = After the loss of a site
quorum-sizes = Cluster sizes, without sites or failed servers
quorum-none = No quorum
heading-step = Step
heading-site = Lost site
heading-running = Voters left
heading-voters = Voters
heading-tolerance = Failures tolerated
heading-further-tolerance = Further failures tolerated
heading-availability = Availability
heading-downtime = Downtime per year
step-remove = { $number }. Remove S{ $id }
step-promote = { $number }. Promote S{ $id } to voter
step-learner = { $number }. Add S{ $id } as a learner

quorum-under-a-second = under 1 s
quorum-in-seconds = { $value } s
quorum-in-minutes = { $value } min
quorum-in-hours = { $value } h
quorum-in-days = { $value } days
