#!/usr/bin/env bash
# The version names the commit of a checkout or an archive, marks uncommitted changes, and never names another project's commit.
set -euo pipefail

# reports FOLDER COMMIT
reports() {
  local said
  said=$("$1/tools/workspace_status" | sed '/^STABLE_BRAMAH_DATE /d')
  [ "$said" = "${2:+STABLE_BRAMAH_COMMIT $2}" ] || { echo "in $1: expected '$2', got '$said'"; exit 1; }
}

checkout=$TEST_TMPDIR/checkout
mkdir -p "$checkout/tools"
cp -L .gitattributes "$checkout"
cp -L tools/{lib.sh,workspace_status} "$checkout/tools"
cd "$checkout"
sed -i "s/^readonly archived=.*/readonly archived='\$Format:%H\$'/" tools/workspace_status  # this tree may be an archive itself
git init -q
reports . ''

git add .
GIT_COMMITTER_DATE='2026-01-02 03:04:05 +0100' git -c user.name=test -c user.email=test@localhost commit -qm first
commit=$(git rev-parse HEAD | cut -c 1-7)
reports . "$commit"
tools/workspace_status | grep -x 'STABLE_BRAMAH_DATE 2026-01-02 02:04'

mkdir archive vendored
git archive HEAD | tar -x -C archive
reports archive "$commit"
cp -r tools vendored
reports vendored ''
mkdir vendored/.git
reports vendored ''
GIT_DIR=$PWD/.git reports vendored ''
CDPATH=$PWD reports vendored ''
reports . "$commit"

touch tools/new.cc
reports . "$commit.dirty"
rm tools/new.cc
echo >> tools/lib.sh
reports . "$commit.dirty"
