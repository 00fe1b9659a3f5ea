# The front door. Everything is built by Bazel; these targets are the commands worth remembering.
.PHONY: help setup build debug install deb archive image wheel demo papers picture test test-all test-kubernetes fuzz mutants bench bench-core bench-peers features sizes

help:
	@echo 'make demo                  build, then a short tour: simulate, catch a planted bug, run a real cell'
	@echo 'make demo PROGRAM=bramah   the same tour with an installed program, without a build'
	@echo 'make build [BOLT=1]        build bin/bramah; BOLT=1 also optimises its code layout after linking'
	@echo 'make debug                 build bin/bramah-debug, whose core can be debugged: sim replay --break STEP'
	@echo 'make test                  the tests, the commands in the manual, the demo, the cited rules'
	@echo 'make papers                reproduce the figures of the papers: a CSV and an SVG for each in bin/papers'
	@echo '.ci/run                    make test, then lint, the long tests, 1000 seeds, Python, a browser, ASan, trace hashes'
	@echo 'make test-all              all of that, plus TSan, fuzzing, ZooKeeper, the tutorial, packages, other compilers and more'
	@echo 'make install               install the program and the C++ and C libraries under PREFIX (/usr/local); honours DESTDIR'
	@echo 'make deb                   build Debian packages of them, and of the Python package: bin/*.deb'
	@echo 'make wheel                 build the Python package with all that it needs: bin/*.whl'
	@echo 'make archive               build an archive of the program that needs only the C library: bin/*.tar.xz'
	@echo 'make image                 build a container image without a container engine: bin/bramah-image.tar'
	@echo 'make test-kubernetes       test the image and the Helm chart on a cluster in namespaces of its own; needs root'
	@echo 'make fuzz                  run each fuzz target for one minute, one target per core'
	@echo 'make mutants [IDS="..."]   build all bugs of testdata/mutants at once and hunt each: bin/mutants.html'
	@echo 'make bench                 measure the simulator on testdata/plans/bench.plan'
	@echo 'make bench-core            measure throughput and memory of the core'
	@echo 'make bench-peers           compare throughput and latency with etcd and ZooKeeper: a table and a plot'
	@echo 'make picture               renew the pictures of the README and of the manual'
	@echo 'make features              list the implemented features of the Chubby paper, each with its tests'
	@echo 'make sizes                 list the largest files and functions'
	@echo 'make setup                 look for what the build, the tests and .ci/run need; on Debian 12, install it'

BUILD_PACKAGES = tools/packages.txt $(if $(filter 1,$(BOLT)),tools/bolt_packages.txt)

setup:
	@tools/setup

build:
	@tools/setup $(BUILD_PACKAGES)
	@tools/build

debug:
	@tools/setup $(BUILD_PACKAGES)
	@tools/build debug

install:
	@packaging/install

deb:
	@tools/setup $(BUILD_PACKAGES) packaging/packages.txt
	@packaging/deb

archive:
	@tools/setup $(BUILD_PACKAGES) packaging/packages.txt
	@packaging/archive

image:
	@tools/setup $(BUILD_PACKAGES) packaging/image_packages.txt
	@packaging/image

test-kubernetes: image
	@tools/kubernetes/cluster tools/kubernetes/chart_test.py

wheel:
	@tools/setup $(BUILD_PACKAGES) packaging/wheel_packages.txt
	@packaging/wheel

papers:
	@tools/setup tools/packages.txt papers/packages.txt
	@papers/run

demo:
	@tools/demo "$(PROGRAM)"

picture: setup build
	@tools/pictures renew

test:
	@tools/setup tools/packages.txt tools/check_packages.txt
	@tools/test

test-all: setup
	@tools/setup tools/bolt_packages.txt packaging/packages.txt packaging/test_packages.txt
	@tools/setup tools/slurm/packages.txt tools/systems/packages.txt tools/zookeeper/packages.txt
	@tools/test all

fuzz: setup
	@tools/fuzz/run 60

mutants: build
	@tools/setup tools/check_packages.txt
	@rm -f bin/mutants.html bin/mutants/mutants.jsonl
	@tools/mutants --out bin/mutants $(IDS); hunted=$$?; \
	  [ -e bin/mutants/mutants.jsonl ] && bin/bramah sim report bin/mutants --html bin/mutants.html && exit $$hunted

bench: build
	@tools/bench

bench-core: setup
	@tools/bench-core

bench-peers: build
	@tools/setup tools/peers/packages.txt
	@packaging/build
	@tools/peers/run

features:
	@tools/features

sizes:
	@tools/sizes
