# Builds the simulation with the installed library, wherever this folder lies.
cmake_minimum_required(VERSION 4.4)
project(fenced_document CXX)
set(CMAKE_CXX_STANDARD 23)
find_package(bramah REQUIRED)
add_executable(simulation simulation.cc)
target_link_libraries(simulation bramah::simulation)
