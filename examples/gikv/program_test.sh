#!/usr/bin/env bash
# The prompt on real processes, beside a cell of one replica: what is put stays and what is deleted stays away whoever dies, and
# whatever is mistyped costs one line.
source examples/gikv/testing/prompt.sh
start_cell 1
open_prompt
say 'get a' '^nothing is running yet; use start'

echo "== of two prompts that start at once, one does"
mkfifo other_typed other_shown
gikv < other_typed > other_shown &
exec 6> other_typed 7< other_shown
read -r <&7
echo 'start 2' >&6
say 'start 2'
read -r other <&7
case $other in
  '2 workers serve after'*) hear '^GIKV is already running' ;;
  'GIKV is already running'*) hear '^2 workers serve after' ;;
  *) echo "the other prompt says: $other"; exit 1 ;;
esac
say ls '^master +[0-9]+#[0-9]+' '^slave' '^slave' '^worker 1 +primary .*, 2 backups' '^worker 2 +primary .*, 2 backups'

echo "== bad input"
say fly "^there is no command 'fly'; help shows them all"
say get '^get takes a key'
say "get $(printf '%070000d' 0)" '^key and value have more than 32000 bytes'
say 'start 2 3' '^start takes a number'
say 'kill -v 7' "^there is no worker '7' on the ring, only 1, 2"
say 'kill -m 1' '^kill takes -m, or'
say add '^add -m adds a master, add -v a worker'
say 'forget 1' '^only a worker that is leaving and has no primary'

echo "== text stays text"
say 'put 鍵 grüß'
say 'get 鍵' '^grüß$'

echo "== deaths"
keys_are_as_written() {
  for key in {1..8}; do
    say "get a$key" '^hello, world$'
    say "get b$key" "^nothing is stored as 'b$key'"
  done
}
for key in {1..8}; do
  say " put  a$key"$'\thello, world '
  say "put b$key 2"
  say "delete b$key"
done
say 'kill -p 1' 'was killed; .* is the primary after'
keys_are_as_written
say 'kill -m' 'was killed; .* is the master after'
say 'add -m' '^another master is there'
say 'add -v' '^worker 3 is on the ring'
keys_are_as_written
say 'kill -v 1' '^worker 1 is gone, and the others have its records'
kill_worker 2
keys_are_as_written
say 'kill -v 3' '^this is the last worker'

echo "== a cell that is away"
stop_cell
say 'get a1' '^the cell does not answer'
say fly "^there is no command 'fly'"
gikv <<< $'start\nfly\nexit' | tail -n +2 | paste -s | grep "no master answered at .*there is no command 'fly'"
