#!/usr/bin/env bash
exec python3 -B -m unittest discover --start-directory tools/mutation --pattern '*_test.py'
