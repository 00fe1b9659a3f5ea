# The toolchain for Linux systems other than Debian 12. It needs no root; see docs/install.md.
name: bramah
channels:
  - conda-forge
dependencies:
  # tools
  - bazel=7.7  # 8.7 does not resolve, and 9 downloads its C++ rules
  - binutils
  - esbuild
  - git
  - gxx=16
  - jq
  - lld
  - make
  - openjdk=25
  - pkg-config
  - python
  - xz
  # libraries
  - asio=1.36
  - cli11=2.7
  - cyrus-sasl
  - d3=5
  - krb5
  - libabseil=20260107  # the newest that the package of Bazel allows; likewise libprotobuf
  - libevent
  - libprotobuf=6.33
  - nlohmann_json
  - openssl=3  # libevent needs it
  - prometheus-cpp
  - snappy
  - spdlog
  - xxhash
  - zlib
  # make test
  - benchmark
  - gtest
  - libedit
  - patch
  - rapidcheck
  - universal-ctags
  # make papers
  - matplotlib-base
