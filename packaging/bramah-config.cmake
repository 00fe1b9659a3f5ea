# find_package(bramah): the targets bramah::client, bramah::shared, bramah::simulation and bramah::c. What they need besides stands
# in the pkg-config files alone.
include(CMakeFindDependencyMacro)
find_dependency(PkgConfig)

macro(_bramah_import target module)
  pkg_check_modules(${module} REQUIRED QUIET IMPORTED_TARGET ${module})
  add_library(bramah::${target} INTERFACE IMPORTED)
  if(NOT "${target}" STREQUAL "c")
    target_compile_features(bramah::${target} INTERFACE cxx_std_17)
  endif()
  target_link_libraries(bramah::${target} INTERFACE PkgConfig::${module})
endmacro()

if(NOT TARGET bramah::client)
  set(_bramah_path "$ENV{PKG_CONFIG_PATH}")
  set(ENV{PKG_CONFIG_PATH} "${CMAKE_CURRENT_LIST_DIR}/../../pkgconfig:${_bramah_path}")
  _bramah_import(client bramah)
  _bramah_import(c bramah-c)
  _bramah_import(shared bramah-shared)
  _bramah_import(simulation bramah-simulation)
  set(ENV{PKG_CONFIG_PATH} "${_bramah_path}")
endif()
