#!/usr/bin/env python3
"""Tests the image, the chart and the Job on a real cluster, by the steps of docs/kubernetes.md.

usage: tools/kubernetes/cluster tools/kubernetes/chart_test.py [WORD...]

With words, it runs only the cases whose names contain one of them. Cases mostly wait, so several run at once, each in a namespace
of its own.
"""
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from guard_cases import Guards
from life_cases import Life
from value_cases import Artifacts, Values

AT_ONCE = 8


def passes(case: unittest.TestCase) -> bool:
    began = time.monotonic()
    result = unittest.TestResult()
    case.run(result)
    reports = "".join(f"\n{failed}\n{trace}" for failed, trace in result.errors + result.failures)
    print(f"{'FAILED' if reports else 'ok':6} {time.monotonic() - began:4.0f} s  {case.id()}{reports}", flush=True)
    return result.wasSuccessful()


def main(words: list[str]) -> int:
    began = time.monotonic()
    # The longest cases start first.
    cases = [kind(name) for kind in (Life, Guards, Values, Artifacts) for name in unittest.TestLoader().getTestCaseNames(kind)]
    for word in words:
        if not any(word in case.id() for case in cases):
            sys.exit(f"no case has '{word}' in its name; choose from:\n" + "\n".join(case.id() for case in cases))
    chosen = [case for case in cases if not words or any(word in case.id() for word in words)]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        failed = [case.id() for case, passed in zip(chosen, pool.map(passes, chosen)) if not passed]
    print(f"{len(chosen) - len(failed)} of {len(chosen)} cases passed in {time.monotonic() - began:.0f} s")
    for name in failed:
        print(f"failed: {name}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
