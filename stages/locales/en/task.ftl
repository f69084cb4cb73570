## Stages

stage-1-title = Leader election
