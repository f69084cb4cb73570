## Sequence diagram

sequence-name = Sequence diagram
sequence-hint = Time runs left to right. Click an arrow to jump to it. Drag to pan; Ctrl + scroll to zoom.
sequence-load = steady load
sequence-leads = leader, term { $term }
sequence-folded = { $count ->
    [one] 1 heartbeat
   *[other] { $count } heartbeats
}
sequence-unfold = Heartbeats
sequence-unfold-title = Expand heartbeats that had no effect
sequence-dropped = dropped
sequence-held = held
sequence-cut = links cut
sequence-healed = links restored
sequence-spoken = Sequence diagram with { $events } events in { $lanes } lanes. The caption above describes the current event. Use the arrow keys to step through events.
sequence-zoom-out = Zoom out
sequence-zoom-in = Zoom in
sequence-all = Whole run
sequence-zoom-all = Show the whole run
