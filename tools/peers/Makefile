# The floor and the load generators, for tools/peers/run. They are no part of the product, so Bazel does not know them.
root := ../..
out := $(root)/bin/peers
CXXFLAGS := -std=c++23 -O2 -Wall -Wextra -I$(root) -isystem $(out)

# What each system needs to be measured. Bramah brings its own.
.PHONY: bramah bramah-zk etcd zookeeper floor floor-zk
bramah:
etcd: $(out)/etcd_load
zookeeper bramah-zk: $(out)/zookeeper_load
floor: $(out)/floor $(out)/floor_load
floor-zk: $(out)/floor_zk $(out)/zookeeper_load

$(out)/floor $(out)/floor_zk: floor_leader.cc
$(out)/etcd_load: $(out)/tools/peers/etcd.pb.cc
$(out)/etcd_load: LDLIBS = $(shell pkg-config --libs grpc++ protobuf)
$(out)/zookeeper_load: LDLIBS = -lzookeeper_mt

$(out)/%: %.cc $(wildcard *.h)
	@mkdir -p $(out)
	@echo "building bin/peers/$(@F)"
	@$(CXX) $(CXXFLAGS) -o $@ $(filter %.cc,$^) $(LDLIBS)

$(out)/tools/peers/etcd.pb.cc: etcd.proto
	@mkdir -p $(out)
	@protoc -I$(root) --cpp_out=$(out) tools/peers/etcd.proto
