#!/usr/bin/env bash
# Mistakes in new files are found and named with their lines; old files are exempt, as long as they exist.
set -euo pipefail

fail() { echo "$*"; exit 1; }

checkout=$TEST_TMPDIR/checkout
mkdir -p "$checkout/tools"
cp -L .clang-tidy "$checkout"
cp -L tools/lint tools/lib.sh "$checkout/tools"
cd "$checkout"
git init -q

echo 'int Twice(int a) { return 2 * a; }' > good.cc
printf '%s\n' '// A comment.' 'bool Same(int a) { return a == a; }' | tee bad.cc > old.cc
printf '%s\n' '#!/bin/sh' 'cd elsewhere' | tee bad > old.sh
printf '%s\n' old.cc old.sh > tools/lint_exempt.txt

if said=$(tools/lint 2>&1); then fail "mistakes were accepted: $said"; fi
for line in bad.cc:2: bad:2:; do grep -q "^$line" <<< "$said" || fail "$line is not named: $said"; done
[ "$(grep '^rerun' <<< "$said" | sort)" = "rerun just this: tools/lint bad
rerun just this: tools/lint bad.cc" ] || fail "other files were refused: $said"
if tools/lint old.cc > /dev/null; then fail "an old file was not looked at when it was asked for"; fi

# Files that one program may consist of are read together, and each is named by its own lines.
mkdir core
printf '%s\n' '#include "core/same.h"' 'int Once(int a) { return a; }' > core/first.cc
printf '%s\n' '// Two' '// lines.' 'bool Alike(int a) { return a == a; }' > core/second.cc
printf '%s\n' '#ifndef SAME' '#define SAME' 'inline bool Same(int a) { return a == a; }' '#endif' > core/same.h
if said=$(tools/lint 2>&1); then fail "mistakes of one program were accepted: $said"; fi
for line in core/second.cc:3: core/same.h:3:; do grep -q "^$line" <<< "$said" || fail "$line is not named: $said"; done
rm -r core

# So are the programs of a tool.
mkdir tools/{pair,mutation}
echo 'int main() { return 0; }' | tee tools/pair/a.cc > tools/pair/b.cc
said=$(tools/lint tools/pair/*) || fail "two programs were rejected: $said"
[[ $said == *'and 1 more'* ]] || fail "two programs were not read together: $said"
echo 'int main(int count, char**) { return count - count; }' > tools/pair/b.cc
if said=$(tools/lint tools/pair/*); then fail "a mistake in the second program was accepted"; fi
grep -q '^tools/pair/b.cc:1:' <<< "$said" || fail "the second program is not named: $said"
echo 'count: int = "text"' > tools/mutation/typed.py
if tools/lint tools/mutation/typed.py > /dev/null; then fail "a wrong type was accepted"; fi
rm -r tools/{pair,mutation}

# The front end: a wrong type, and markup made of text.
mkdir web
cp -L "$OLDPWD"/ui/pages/web/tsconfig.json web
cp -L "$OLDPWD"/{eslint.config.js,package.json} .
ln -s "$(dirname "$(realpath "$OLDPWD/package.json")")/node_modules" .
for mistake in '/** @type {number} */ export const a = "text";' 'document.body.innerHTML = "";' 'export const a = 1;'; do
  echo "$mistake" > web/a.js
  if tools/lint web/a.js > /dev/null; then verdict=good; else verdict=bad; fi
  [[ $verdict == $([ "$mistake" = 'export const a = 1;' ] && echo good || echo bad) ]] || fail "$verdict: $mistake"
done
rm -r web node_modules
echo 'import os' > bad.py
if tools/lint bad.py > /dev/null; then fail "an unused import was accepted"; fi

rm bad.cc bad bad.py
said=$(tools/lint 2>&1) || fail "good files were refused: $said"

# A C++ file is left out only if it has been as it is, and under the same checks, for 60 commits.
commit() { git -c user.name=test -c user.email=test@localhost commit -q --allow-empty -m "$1"; }
finds() { ! said=$(tools/lint "${@:2}" 2>&1) && grep -q "^$1:2:" <<< "$said"; }
cp old.cc settled.cc
git add .
for number in {1..60}; do commit "$number"; done
finds settled.cc || fail "a short history was not checked whole: $said"
commit 61
said=$(tools/lint 2>&1) || fail "a settled file was read: $said"
finds settled.cc --all || fail "--all left a settled file out: $said"
while read -r found change; do
  eval "$change"
  finds "$found" || fail "$found was left out after '$change': $said"
  git add . && commit "$change"
  finds "$found" || fail "$found was left out after the commit of '$change': $said"
  git reset -q --hard HEAD~
done << 'END'
new.cc      cp old.cc new.cc
settled.cc  echo >> settled.cc
settled.cc  echo '# changed' >> .clang-tidy
old.cc      sed -i /old.cc/d tools/lint_exempt.txt
END

rm old.cc
if said=$(tools/lint 2>&1); then fail "the list may name what does not exist"; fi
grep -qF old.cc <<< "$said" || fail "the missing file was not named: $said"
