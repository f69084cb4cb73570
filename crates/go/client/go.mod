module raftworks

go 1.27
