module raftworks

go 1.19
