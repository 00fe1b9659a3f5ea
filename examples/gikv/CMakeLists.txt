# Builds the program with the installed library, wherever this folder lies.
cmake_minimum_required(VERSION 3.25)
project(gikv CXX)
set(CMAKE_CXX_STANDARD 20)
find_package(bramah REQUIRED)
find_package(Protobuf REQUIRED)
protobuf_generate_cpp(messages messages_header gikv.proto)
add_executable(gikv cell_map.cc cluster.cc home.cc machine.cc main.cc master.cc placement.cc process.cc progress.cc prompt.cc
               records.cc replicator.cc ring.cc store.cc user.cc view_server.cc ${messages})
target_include_directories(gikv PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(gikv bramah::client edit)
