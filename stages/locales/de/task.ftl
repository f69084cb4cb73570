## Stages

stage-1-title = Leader-Wahl
