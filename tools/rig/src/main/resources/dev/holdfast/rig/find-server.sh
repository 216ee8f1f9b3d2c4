#!/bin/sh
# Finds a server for ./demo and the tests, and fetches one if the machine has none. Needs no root.
#
#   sh find-server.sh WHAT DIRECTORY
#
#   WHAT        redis; redis-program, where a container does not do; postgres, whose program is initdb; or promtool
#   DIRECTORY   where fetched packages are kept
#
# Prints "program PATH", or "engine PATH" for a docker or podman command, and says on standard error which it took.
# If there is none, it says how to install one and exits with 1.
set -u

what=$1
case $what in
  redis | redis-program) title='Redis 7.0 or later' name=redis program=redis-server deb=redis-tools conda=redis-server ;;
  postgres) title=PostgreSQL name=postgresql program=initdb deb=postgresql conda=postgresql ;;
  promtool) title=promtool name=prometheus program=promtool deb=prometheus conda=prometheus ;;
  *) echo "find-server: no such server: $what" >&2 && exit 2 ;;
esac
case $2 in /*) home=$2/$name ;; *) home=$PWD/$2/$name ;; esac
log=$home/fetch.log
image=redis:8.6 # as in FoundServer
engine=

has() { command -v "$1" >/dev/null 2>&1; }

# FoundServer passes lines with this prefix on to the console.
announce() { echo "find-server: $1" >&2; }

works() {
  [ -x "$1" ] || return 1
  if [ $name = redis ]; then
    "$1" --version 2>/dev/null | grep -Eq ' v=([7-9]|[1-9][0-9])\.'
  elif [ $name = prometheus ]; then
    "$1" --version >/dev/null 2>&1
  elif [ "$(id -u)" = 0 ]; then
    # PostgreSQL refuses root, so tests run it as nobody.
    setpriv --reuid=nobody --clear-groups env "${1%/*}/postgres" --version >/dev/null 2>&1
  else
    "${1%/*}/postgres" --version >/dev/null 2>&1
  fi
}

# take PROGRAM ORIGIN: ends the search if the program works.
take() {
  works "$1" || return 0
  echo "$name: $1, $2" >&2
  echo "program $1"
  exit 0
}

installed() {
  set -f
  for each in $program valkey-server; do
    IFS=:
    for folder in $PATH; do
      case $folder in /*) take "$folder/$each" 'from the PATH' ;; esac
    done
    unset IFS
    [ $name = redis ] || break
  done
  set +f
  # Debian keeps PostgreSQL off the PATH.
  [ $name != postgresql ] || for each in /usr/lib/postgresql/*/bin/initdb; do take "$each" 'as installed'; done
}

# within SECONDS COMMAND...: runs the command silently, and kills it after that time. macOS has no timeout(1).
within() (
  seconds=$1
  shift
  "$@" &
  job=$!
  (
    while [ "$seconds" -gt 0 ]; do sleep 1 && seconds=$((seconds - 1)) || exit; done
    kill -9 $job
  ) &
  timer=$!
  wait $job
  status=$?
  kill $timer
  exit $status
) >/dev/null 2>&1

take_engine() {
  echo "$name: containers of $engine" >&2
  echo "engine $(command -v "$engine")"
  exit 0
}

# Takes the first running engine, if it has the image or can pull it soon.
containers() {
  for each in docker podman; do
    has $each && within 20 $each info && engine=$each && break
  done
  [ -n "$engine" ] || return
  within 5 "$engine" image inspect $image && take_engine
  # Otherwise every test JVM would wait for a pull that has failed before.
  fetched
  announce "pulling $image with $engine"
  within 30 "$engine" pull $image && take_engine
  announce "$engine could not pull $image within 30 s; trying a package"
}

# Downloads the package and those of its dependencies that are not installed. The arguments are options of apt-get.
download() {
  missing=$(LC_ALL=C apt-get "$@" --simulate --no-install-recommends install $deb) || return 1
  # shellcheck disable=SC2046 # one word for each package
  rm -f ./*.deb && apt-get "$@" download $(printf 'Inst %s\n%s\n' $deb "$missing" | awk '/^Inst /{print $2}' | sort -u)
}

# wrap NAME PROGRAM: a script that runs the unpacked program with the unpacked libraries, in the same process.
wrap() {
  cat >"bin/$1" <<WRAPPER && chmod a+rx "bin/$1"
#!/bin/sh
root=\${0%/*}/../root
for each in "\$root"/usr/lib/*-linux-* "\$root"/lib/*-linux-*; do LD_LIBRARY_PATH=\$each\${LD_LIBRARY_PATH:+:\$LD_LIBRARY_PATH}; done
export LD_LIBRARY_PATH
exec "\$root/${2#root/}" "\$@"
WRAPPER
}

unpack() (
  rm -rf "$home/apt" && mkdir -p "$home/apt/bin" "$home/apt/lists/partial" && cd "$home/apt" || exit
  # The system's package lists may be missing or outdated, and only root may update them. Its hooks are not for our copy.
  printf '#clear APT::Update;\nDir::State::Lists "%s/lists";\nDir::Cache "%s";\n' "$PWD" "$PWD" >apt.conf
  download || { apt-get -c apt.conf update && download -c apt.conf; } || exit
  for each in ./*.deb; do dpkg -x "$each" root || exit; done
  rm -rf ./*.deb ./*.bin lists
  if [ $name = redis ]; then
    # One executable, which looks at the name that it is called by.
    ln -sf redis-check-rdb root/usr/bin/redis-server && wrap redis-server root/usr/bin/redis-server
  elif [ $name = prometheus ]; then
    wrap promtool root/usr/bin/promtool
  else
    wrap postgres root/usr/lib/postgresql/*/bin/postgres && wrap initdb root/usr/lib/postgresql/*/bin/initdb
  fi
)

fetched() {
  take "$home/apt/bin/$program" "unpacked from the system's package"
  take "$home/conda/bin/$program" 'from conda-forge'
  if has brew; then take "$(brew --prefix)/opt/$name/bin/$program" 'from Homebrew'; fi
}

fetch() {
  fetched
  mkdir -p "$home" || return
  # Test JVMs search at the same time.
  if has flock; then exec 9>"$home/lock" && flock 9 && fetched; fi
  : >"$log"
  if has apt-get && has dpkg; then unpack >>"$log" 2>&1 && fetched; fi
  for each in micromamba mamba conda; do
    has $each || continue
    rm -rf "$home/conda"
    $each create -y -q -p "$home/conda" --override-channels -c conda-forge $conda >>"$log" 2>&1 && fetched
  done
  # Homebrew installs outside the checkout, so it is used only for the server that the build cannot do without.
  if [ $name = redis ] && has brew; then
    announce 'no Redis was found; running "brew install redis" ("brew uninstall redis" removes it)'
    brew install redis >>"$log" 2>&1 && fetched
  fi
}

install_command() {
  if [ "$(uname)" = Darwin ]; then echo "brew install $name"
  elif [ $name = redis ] && [ -d "$home/apt/root" ]; then echo "micromamba create -p ~/redis -c conda-forge $conda, with ~/redis/bin on the PATH"
  elif has apt-get; then echo "sudo apt-get install $conda"
  elif [ $name = prometheus ]; then echo "it comes with Prometheus"
  elif has dnf; then echo "sudo dnf install $([ $name = redis ] && echo valkey || echo postgresql-server)"
  elif has pacman; then echo "sudo pacman -S $([ $name = redis ] && echo valkey || echo postgresql)"
  elif has zypper; then echo "sudo zypper install $([ $name = redis ] && echo redis || echo postgresql-server)"
  elif has apk; then echo "sudo apk add $name"
  else echo "micromamba create -p ~/$name -c conda-forge $conda, with ~/$name/bin on the PATH"
  fi
}

exec </dev/null
installed
[ "$what" != redis ] || containers
fetch
if [ -n "$engine" ]; then
  announce "no package is available; pulling $image again, for up to 10 minutes"
  within 600 "$engine" pull $image && take_engine
fi
[ -s "$log" ] && see=" (see $log)" || see=
echo "no $title was found, and none could be fetched$see. Install it: $(install_command)" >&2
exit 1
