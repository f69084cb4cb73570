module raft

go 1.27
