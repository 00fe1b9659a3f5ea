#!/usr/bin/env bash
# Marked blocks run in order in one shell; unmarked ones do not; a failing command or a missing output stops the script.
set -euo pipefail
source tools/readme_blocks.sh
cd "$TEST_TMPDIR"

fail() { echo "$*"; exit 1; }

cat > good.md <<'END'
<!-- run -->
```sh
name=world
```
```sh
exit 9
```
<!-- run -->
```sh
echo "hello $name"
```
<!-- shows: hello w.*d -->
END
said=$(readme_script good.md | bash) || fail "a good file failed: $said"
grep -q '^hello world$' <<< "$said" || fail "the second marked block did not run: $said"
grep -q '^2 blocks$' <<< "$said" || fail "blocks were miscounted: $said"

sed 's/hello w/goodbye w/' good.md | sed 's/^echo "goodbye/echo "hello/' > output.md
if said=$(readme_script output.md | bash); then fail "a missing output was accepted"; fi
grep -q 'expected to see: goodbye' <<< "$said" && grep -q 'block at line 9 failed' <<< "$said" || fail "the block was not named: $said"

sed 's/^name=world$/false\n&/' good.md > command.md
if readme_script command.md | bash > /dev/null; then fail "a failing command was accepted"; fi

sed 's/^name=world$/exit 0/' good.md > exits.md
if readme_script exits.md | bash > /dev/null; then fail "an exit skipped the later blocks unnoticed"; fi

# shellcheck disable=SC2016  # these are sed's
for mistake in 's/$/\r/' 's/^/  /' 's/run -->/& /' 's/d -->/& /' '1a text' '11,$d'; do
  sed "$mistake" good.md > marker.md
  if readme_script marker.md > /dev/null 2>&1; then fail "a check was skipped unnoticed after: sed '$mistake'"; fi
done

cat > prints.md <<'END'
<!-- run -->
```sh
printf "token 281474976710668\nit's 1"
```
<!-- prints -->
```text
token 281474976710669
it's 1
```
END
said=$(readme_script prints.md | bash) || fail "the right output was rejected: $said"
for mistake in '8s/1/2/' '8d' '8a more' '9d' '5s/$/ /'; do
  sed "$mistake" prints.md > misprints.md
  if readme_script misprints.md 2> /dev/null | bash > /dev/null; then fail "wrong output was accepted after: sed '$mistake'"; fi
done

sed 's/prints/resembles/; 8s/1/2.5/' prints.md > resembles.md
said=$(readme_script resembles.md | bash) || fail "another number was rejected: $said"
said=$(sed '3s/^/echo 7 of 10 seeds, 0 with violations; /' resembles.md | readme_script /dev/stdin | bash) ||
  fail "a line of progress was rejected: $said"
sed -i '8s/it/that/' resembles.md
if readme_script resembles.md | bash > /dev/null; then fail "another word was accepted"; fi

printf '%s\n' '| | ours | floor |' '| puts/s | 730 | 900 |' > speed.md
printf '%s\n' '<!-- quotes: speed.md -->' '| | ours |' '| puts/s | 730 |' '' '| another table |' > quotes.md
check_quoted_tables quotes.md || fail "a true quotation was rejected"
for mistake in 's/730/73/' 's/730/900/' 's/ours/floor/' 's/speed/missing/'; do
  sed "$mistake" quotes.md > misquotes.md
  if (check_quoted_tables misquotes.md) 2> /dev/null; then fail "a wrong figure was accepted after: sed '$mistake'"; fi
done
