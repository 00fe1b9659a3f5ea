# Starts and stops the systems, one at a time: three replicas on the loopback interface, with their defaults. Source it when
# `work` is a directory.
# shellcheck shell=bash

readonly data=${work:?}/data log=$work/log
readonly zookeeper_jar=/usr/share/java/zookeeper.jar
program=bin/bramah   # that runs the cells
ports=() servers=()  # process ids, in the order of the ports

# start_system NAME
start_system() {
  mkdir "$data"
  mapfile -t ports < <(free_ports 9)
  set -- "${1/former/bramah}"
  "start_${1/-/_}" "${ports[@]}"
}

# Where clients find the system.
endpoints() { echo "127.0.0.1:${ports[0]},127.0.0.1:${ports[1]},127.0.0.1:${ports[2]}"; }

# What its servers complained of first, or else said last.
complaint() { { grep -m 1 -E 'already in use|cannot |fatal|Exception:' "$log" || tail -n 1 "$log"; } | cut -c 1-300; }

# Two of three would serve, too, but otherwise than three.
all_run() { [ "$(jobs -rp | wc -l)" -eq "${#servers[@]}" ] || { echo "a server has ended" >&2; return 1; }; }

# Stops the system, and removes its data. Servers have a second to clean up; etcd would take longer to take its leave.
stop_system() {
  if [ -n "$(jobs -rp)" ]; then
    jobs -rp | xargs -r kill
    sleep 1
    jobs -rp | xargs -r kill -KILL
    wait
  fi 2> /dev/null || true  # some may have ended by themselves, and bash tells of each that is killed
  servers=()
  rm -rf "$data" "$log"
}

# start COMMAND...: a server.
start() {
  "$@" < /dev/null >> "$log" 2>&1 &
  servers+=("$!")
}

# free_ports N: ports that nobody uses, from those that the kernel gives to no client.
free_ports() {
  local used='s/^ *[0-9]+: [0-9A-F]+:([0-9A-F]{4}) .*/0x\1/p'
  shuf -i 20000-32000 | grep -vxFf <(sed -nE "$used" /proc/net/tcp* | xargs -r printf '%d\n') | head -n "$1"
}

# need WHAT...: commands and files that packages bring.
need() {
  local what
  for what; do
    [ -e "$what" ] || command -v "$what" > /dev/null || die "there is no $what; run tools/setup tools/peers/packages.txt"
  done
}

# need_SYSTEM: ends the script if something is missing. start_SYSTEM PORT...: has nine ports, the first three of them for clients.

need_bramah() { [ -x bin/bramah ] || die "there is no bin/bramah; run make build first"; }

start_bramah() {
  local id
  for id in 1 2 3; do
    start "$program" server --cell peers --id "$id" --dir "$data/$id" \
      --members "1=127.0.0.1:$1,2=127.0.0.1:$2,3=127.0.0.1:$3"
  done
}

need_bramah_zk() { need_bramah && need /usr/include/zookeeper; }

start_bramah_zk() {
  local id
  for id in 1 2 3; do
    start "$program" server --cell peers --id "$id" --dir "$data/$id" --zookeeper "127.0.0.1:${ports[id - 1]}" \
      --members "1=127.0.0.1:$4,2=127.0.0.1:$5,3=127.0.0.1:$6"
  done
}

need_etcd() { need etcd pkg-config /usr/include/grpcpp; }

start_etcd() {
  local id client peer
  for id in 1 2 3; do
    client=http://127.0.0.1:${ports[id - 1]}
    peer=http://127.0.0.1:${ports[id + 2]}
    start etcd --name "$id" --data-dir "$data/$id" --logger zap --log-level error \
      --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
      --initial-cluster "1=http://127.0.0.1:$4,2=http://127.0.0.1:$5,3=http://127.0.0.1:$6"
  done
}

need_zookeeper() { need java $zookeeper_jar /usr/include/zookeeper; }

# The first three settings have no defaults; these are the values of the sample that comes with ZooKeeper. The heap
# is that of its start script. All clients have one address, so its limit for one is lifted.
start_zookeeper() {
  local id
  for id in 1 2 3; do
    mkdir "$data/$id"
    echo "$id" > "$data/$id/myid"
    printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 "dataDir=$data/$id" admin.enableServer=false \
      maxClientCnxns=0 clientPortAddress=127.0.0.1 "clientPort=${ports[id - 1]}" \
      "server.1=127.0.0.1:$4:$7" "server.2=127.0.0.1:$5:$8" "server.3=127.0.0.1:$6:$9" > "$data/$id/zoo.cfg"
    start java -Xmx1000m -cp $zookeeper_jar:/usr/share/java/slf4j-simple.jar -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
      org.apache.zookeeper.server.quorum.QuorumPeerMain "$data/$id/zoo.cfg"
  done
}

need_floor() { :; }
start_floor() { start bin/peers/floor "$1" "$data"; }

need_floor_zk() { need /usr/include/zookeeper; }
start_floor_zk() { start bin/peers/floor_zk "$1" "$data"; }
