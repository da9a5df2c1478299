/**
 * Scripts that run on a host. They are POSIX shell: each script defines `main` and uses the shared functions.
 *
 * All scripts receive the variables `dir`, `host` (its name in the config), `owner` (the text of the marker file),
 * `former` (the marker text of a host that had another address, or empty), and some of `release`, `config`, `entry`,
 * `node`, `upload`, `limit`, `lines`, `mode`, `files`, `outside`. Scripts print their answers as lines `raftkv:name=value`. A failure is
 * reported as the answer `error` with exit code 3.
 *
 * @module
 */

const SHARED = String.raw`
set -u
umask 077
say() { printf 'raftkv:%s=%s\n' "$1" "$2"; }
fail() { say error "$1"; exit 3; }

case $dir in
  /*) ;;
  *) dir=$HOME/$dir ;;
esac
marker=$dir/.raftkv-deploy
log=$dir/run/serve.log
ready_file=$dir/run/serve.ready
health_file=$dir/run/serve.health

# Only a directory that is empty, absent, or ours for this very host is touched.
check_directory() {
  [ -e "$dir" ] || [ -L "$dir" ] || return 0
  [ -d "$dir" ] || fail "$dir is there and is not a directory: choose another with --dir"
  if [ -f "$marker" ]; then
    found=$(cat "$marker")
    [ "$found" = "$owner" ] || { [ -n "$former" ] && [ "$found" = "$former" ]; } || fail "$dir holds $found, not $owner: choose another with --dir, or give --renamed OLD=NEW if the address is new"
    return 0
  fi
  [ -z "$(ls -A "$dir")" ] || fail "$dir is not empty and was not made by raftkv deploy: choose another with --dir"
}

# When a process began, in clock ticks since boot: its number may be given again. Empty where that cannot be known.
start_of() {
  set -- $(sed 's/.*) //' "/proc/$1/stat" 2>/dev/null)
  [ $# -gt 19 ] || return 0
  case $1 in Z | X) echo ended; return 0 ;; esac
  shift 19
  echo "$1"
}

# Sets pid to the number of the server that runs here, or to nothing; and what it was started with.
find_server() {
  pid= started= running_release= running_config= log_from=1
  [ -f "$dir/run/serve.pid" ] && [ -f "$dir/run/serve.started" ] || return 0
  IFS= read -r candidate <"$dir/run/serve.pid" || return 0
  {
    IFS= read -r started
    IFS= read -r running_release
    IFS= read -r running_config
    IFS= read -r log_from
  } <"$dir/run/serve.started" || return 0
  kill -0 "$candidate" 2>/dev/null || return 0
  [ "$(start_of "$candidate")" = "$started" ] || return 0
  pid=$candidate
}

# What the server wrote when it was ready. The log may be emptied meanwhile; only earlier releases have nothing else.
ready_line() {
  if [ -f "$ready_file" ]; then cat "$ready_file"; return 0; fi
  [ -f "$log" ] && tail -c "+$log_from" "$log" | grep '^ready' | head -n 1
}

# Hashes the files of the JSON list $2 in the folder $1, as config-files.ts does for the name of a config.
hash_of() {
  "$node" -p '
    const [folder, list] = process.argv.slice(1), hash = require("crypto").createHash("sha256");
    for (const name of JSON.parse(list)) {
      let bytes = Buffer.alloc(0);
      try { bytes = require("fs").readFileSync(require("path").resolve(folder, name)); } catch {}
      hash.update(name + "\0" + bytes.length + "\0").update(bytes);
    }
    hash.digest("hex").slice(0, 12)' "$1" "$2"
}

outside_hash() { [ "$outside" = '[]' ] || hash_of / "$outside"; }

# A moment where sleep can do that.
nap() { sleep 0.2 2>/dev/null || sleep 1; }

# One deploy at a time; the lock of a process that is gone is taken over.
take_lock() {
  lock=$dir/.deploy-lock
  if ! mkdir "$lock" 2>/dev/null; then
    other=$(cat "$lock/pid" 2>/dev/null) || other=
    if [ -z "$other" ] || kill -0 "$other" 2>/dev/null; then
      fail "another deploy is at work in $dir (process $other): wait for it, or remove $lock if there is none"
    fi
  fi
  echo $$ >"$lock/pid"
  trap 'rm -f "$lock/pid"; rmdir "$lock"' EXIT
  trap 'exit 3' HUP INT TERM
}

# Prints $1 as one word of the shell.
quoted() { printf "'%s'" "$(printf '%s' "$1" | sed "s/'/'\\\\''/g")"; }

# Chooses the program and the config for the next start, and installs the command for operators.
link_release() {
  ln -sfn "releases/$release" "$dir/current"
  ln -sfn "configs/$config" "$dir/config"
  mkdir -p "$dir/bin"
  printf '#!/bin/sh\nexec %s %s "$@"\n' "$(quoted "$(command -v "$node")")" "$(quoted "$dir/current/$entry")" >"$dir/bin/raftkv"
  chmod 700 "$dir/bin/raftkv"
}

stop_server() {
  find_server
  if [ -z "$pid" ]; then say was stopped; return 0; fi
  stopping=$pid
  say was running
  kill -TERM "$pid"
  until_s=$(($(date +%s) + limit))
  while find_server && [ -n "$pid" ]; do
    [ "$(date +%s)" -le "$until_s" ] || fail "process $stopping has not ended within $limit s: it goes on; see --logs"
    nap
  done
  rm -f "$dir/run/serve.pid" "$dir/run/serve.started" "$ready_file"
  say stopped "$stopping"
}

describe() {
  find_server
  say directory "$dir"
  [ -L "$dir/current" ] && say release "$(basename "$(readlink "$dir/current")")"
  [ -L "$dir/config" ] && say config "$(basename "$(readlink "$dir/config")")"
  if [ -n "$pid" ]; then
    say pid "$pid"
    say running-release "$running_release"
    say running-config "$running_config"
    ready=$(ready_line)
    [ -n "$ready" ] && say ready "$ready"
  fi
  return 0
}

# From a place on, or all of it when it was emptied since.
tell_log() {
  [ -f "$log" ] || return 0
  from=$1
  [ "$(wc -c <"$log")" -ge "$from" ] || from=1
  tail -c "+$from" "$log" | tail -n "$lines" | sed 's/^/raftkv:log=/'
}
`;

/**
 * Reports what is installed and what is missing. The script changes nothing, unless `mode` is `upload`. It then stores
 * a new address in the marker, and creates an upload folder if something is missing. The answer `upload` names this folder.
 */
export const PROBE_SCRIPT = `${SHARED}
main() {
  version=$("$node" -p 'const [a, b] = process.versions.node.split("."); (a > 20 || (a == 20 && b >= 19) ? "" : "old ") + process.version' 2>/dev/null) ||
    fail "there is no program $node: install Node.js 20.19 or later, or give --node PATH"
  case $version in
    v[0-9]*) ;;
    *) fail "$node is \${version#old }: Node.js 20.19 or later is needed" ;;
  esac
  command -v tar >/dev/null || fail "there is no program tar"
  check_directory
  if [ "$mode" = upload ] && [ -f "$marker" ] && [ "$found" != "$owner" ]; then printf '%s\\n' "$owner" >"$marker"; fi
  describe
  [ ! -d "$dir/configs/$config" ] || [ "$(hash_of "$dir/configs/$config" "$files")" = "$config" ] ||
    fail "the files in $dir/configs/$config were edited on this host. Make the change in the files next to your own config, and deploy again. To drop the change, delete that folder"
  [ -z "$pid" ] || [ "$(outside_hash)" = "$(cat "$dir/run/serve.outside" 2>/dev/null)" ] || say edited outside
  missing=
  [ -d "$dir/releases/$release" ] || { missing=1; say missing program; }
  [ -d "$dir/configs/$config" ] || { missing=1; say missing config; }
  if [ -n "$missing" ] && [ "$mode" = upload ]; then
    say upload "$(mktemp -d /tmp/raftkv-upload.XXXXXXXX)"
  fi
}`;

/** Prints the cluster file, which has the list of hosts, in one line. Before a restore, `start-empty` has the former one. */
export const CLUSTER_FILE_SCRIPT = `${SHARED}
main() {
  check_directory
  [ ! -r "$dir/data/cluster.json" ] || say cluster "$(tr -d ' \\n' <"$dir/data/cluster.json")"
  [ ! -r "$dir/data/start-empty" ] || say former "$(tr -d ' \\n' <"$dir/data/start-empty")"
}`;

/** Prints the health of all hosts as the server of this host sees it. A server of an earlier release is asked for its status. */
export const HEALTH_SCRIPT = `${SHARED}
main() {
  find_server
  [ -n "$pid" ] || return 0
  if [ -f "$health_file" ]; then say health "$(cat "$health_file")"; return 0; fi
  [ -n "$(ready_line)" ] || return 0
  say status "$("$node" "$dir/releases/$running_release/$entry" status "$dir/configs/$running_config/config.txt" --json </dev/null 2>/dev/null | tr -d '\\n')"
}`;

/** Asks the server whether its host may stop (`src/cli/serve/health-watch.ts`). */
export const ROLL_CALL_SCRIPT = `${SHARED}
main() {
  find_server
  case $running_release in 0.[0-6].*) say roll-call '{"code":"unsupported"}'; return 0 ;; esac
  take_lock
  rm -f "$health_file.roll-call"
  touch "$health_file.may-stop" || fail "$dir/run takes no file: is the disk full?"
  until_s=$(($(date +%s) + limit))
  while [ ! -f "$health_file.roll-call" ] && [ "$(date +%s)" -le "$until_s" ]; do nap; done
  [ ! -f "$health_file.roll-call" ] || say roll-call "$(cat "$health_file.roll-call")"
  rm -f "$health_file.may-stop" "$health_file.roll-call"
}`;

/** Unpacks the uploaded archives beside the existing releases and configs. A running server is not affected. */
export const INSTALL_SCRIPT = `${SHARED}
unpack() {
  part=$3/.part.$$
  rm -rf "$3"/.part.*
  mkdir -p "$part"
  tar -xzof "$upload/$1" -C "$part" || fail "the archive $1 cannot be unpacked in $dir"
  mv "$part" "$3/$2"
}
main() {
  check_directory
  mkdir -p "$dir/releases" "$dir/configs" "$dir/run"
  take_lock
  printf '%s\\n' "$owner" >"$marker"
  if [ ! -d "$dir/releases/$release" ]; then unpack program.tar.gz "$release" "$dir/releases"; fi
  if [ ! -d "$dir/configs/$config" ]; then unpack config.tar.gz "$config" "$dir/configs"; fi
  case $upload in /tmp/raftkv-upload.*) rm -rf "$upload" ;; esac
}`;

/** Links the installed release and config as `current` and `config`, which the next start uses. */
export const LINK_SCRIPT = `${SHARED}
main() {
  check_directory
  take_lock
  link_release
}`;

/** Starts the server with the given release and config. A server that runs with others is stopped first, and any server if `mode` is `restart`. */
export const START_SCRIPT = `${SHARED}
main() {
  check_directory
  [ -d "$dir/releases/$release" ] && [ -d "$dir/configs/$config" ] || fail "$dir has lost what was installed"
  take_lock
  find_server
  if [ "$mode" != restart ] && [ -n "$pid" ] && [ "$running_release $running_config" = "$release $config" ]; then say pid "$pid"; exit 0; fi
  stop_server
  link_release
  : >>"$log"
  from=$(($(wc -c <"$log") + 1))
  rm -f "$ready_file" "$health_file"
  outside_hash >"$dir/run/serve.outside"
  cd "$dir"
  detach=$(command -v setsid) || detach=
  $detach nohup "$node" "$dir/releases/$release/$entry" serve "$dir/configs/$config/config.txt" \\
    --host "$host" \${member:+--join "$member"} --data "$dir/data" --exists-file "$dir/run/cluster-exists" \\
    --ready-file "$ready_file" --health-file "$health_file" </dev/null >>"$log" 2>&1 &
  server=$!
  printf '%s\\n' "$(start_of "$server")" "$release" "$config" "$from" >"$dir/run/serve.started"
  echo "$server" >"$dir/run/serve.pid"
  say pid "$server"
}`;

/** Waits until the server is ready, for at most `limit` seconds. */
export const WAIT_SCRIPT = `${SHARED}
main() {
  until_s=$(($(date +%s) + limit))
  while find_server; do
    if [ -z "$pid" ]; then say state ended; tell_log "$log_from"; return 0; fi
    ready=$(ready_line)
    if [ -n "$ready" ]; then say state ready; say pid "$pid"; say ready "$ready"; return 0; fi
    if [ "$(date +%s)" -gt "$until_s" ]; then say state waiting; tell_log "$log_from"; return 0; fi
    nap
  done
}`;

/** Stops the server and waits until it has ended. Its data is kept. */
export const STOP_SCRIPT = `${SHARED}
main() {
  check_directory
  [ -f "$marker" ] || { say was absent; return 0; }
  take_lock
  stop_server
}`;

/** Reports the release, the config, the process id, the ready message and the health. */
export const STATUS_SCRIPT = `${SHARED}
main() {
  check_directory
  describe
  [ -z "$pid" ] || [ ! -f "$health_file" ] || say health "$(cat "$health_file")"
}`;

/** Returns the last lines of the server's output. */
export const LOGS_SCRIPT = `${SHARED}
main() {
  check_directory
  [ -f "$log" ] || fail "there is no log in $dir/run"
  tell_log 1
}`;
