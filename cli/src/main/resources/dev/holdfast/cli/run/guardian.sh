# The guardian of "holdfast run". When holdfast is killed or stalls, nobody renews the lease any more, so the command that it
# protects must end before the lease does. It also sends signals, for which Java has no means.
#
# Reads one request a line; times are in milliseconds:
#   watch GRACE MARK FD [PID]  identifies the command's processes, see ProcessFamily.java. When holdfast is killed they get TERM,
#                              and KILL after GRACE
#   until TIME GRACE           they get TERM after TIME, and KILL after GRACE more, unless another such line comes; KILL alone if
#                              GRACE is 0
#   kill SIGNAL PID...
#   done                       the command has ended
trap '' HUP INT QUIT TERM TSTP USR1 USR2
# The name of a process need not be valid in the caller's locale.
export LC_ALL=C
exec 3>&2 >/dev/null 2>&1
sleep 0.01 && fractions=yes || fractions=
mark=
timer=

# The words for sleep, which need not know fractions of a second.
seconds() {
  part=$(($1 % 1000 + 1000))
  if [ "$fractions" ]; then seconds=$(($1 / 1000)).${part#1}; else seconds=$(($1 / 1000)); fi
}

# Parents and children, one pair a line, without zombies. Small images have no ps.
processes() {
  if [ -r /proc/self/stat ]; then
    cat /proc/[0-9]*/stat | sed -n 's/^\([0-9]*\) (.*) [^Z] \([0-9]*\) .*/\2 \1/p'
  else
    ps -A -o ppid= -o pid=
  fi
}

# The processes that have the mark in their environment, or have inherited the descriptor.
marked() {
  { grep -lF "$mark" /proc/[0-9]*/environ; ls -l /proc/[0-9]*/fd/"$fd" | grep -F "$mark"; } |
    sed -n 's|^[^/]*/proc/\([0-9]*\)/.*|\1|p' | grep -vx "$PPID" | sort -un | tr '\n' ' '
}

# Adds what is new to the family, and drops what has ended. Parents come first: a shell must not go on with its next line.
find_family() {
  known="$family $(marked)"
  table=$(processes)
  family=
  more=yes
  while [ "$more" ]; do
    more=
    while read -r parent child; do
      case "$family " in *" $child "*) continue ;; esac
      case " $known " in *" $child "*) ;; *) case "$family " in *" $parent "*) ;; *) continue ;; esac ;; esac
      family="$family $child" more=yes
    done <<TABLE
$table
TABLE
  done
  [ "$family" ]
}

alive() {
  for each in $family; do
    kill -s 0 "$each" && return 0
  done
  # A trap may have started something.
  find_family
}

# Ends the command: TERM, and KILL after a grace period.
end() {
  family=$pid
  find_family || return 0
  left=$1
  [ "$left" -eq 0 ] || kill -s TERM $family
  while [ "$left" -gt 0 ] && alive; do
    pause=$((left < 200 ? left : 200))
    [ "$fractions" ] || pause=1000
    seconds "$pause"
    sleep "$seconds"
    left=$((left - pause))
  done
  killed=
  # A process may fork between the scan and its KILL.
  for round in 1 2 3 4 5; do
    find_family || break
    kill -s KILL $family
    killed=${killed:-$family}
  done
  [ -z "$killed" ] || echo "holdfast: sent KILL to$killed: the lease is no longer renewed" >&3
}

# Ends the command later. A process of its own does that: this shell waits for holdfast, which may be stalled.
end_later() {
  nap=
  trap '[ -z "$nap" ] || { kill -s KILL "$nap"; wait "$nap"; }; exit' PIPE
  seconds "$1"
  sleep "$seconds" 3>&- &
  nap=$!
  wait "$nap" || exit
  trap '' PIPE
  # If somebody has killed this shell, holdfast has started another one.
  kill -s 0 $$ && end "$2"
}

# Cancels the timer, or waits if it is ending the command just now. A child of the JVM never inherits PIPE as ignored.
forget() {
  [ -n "$timer" ] || return 0
  kill -s PIPE "$timer"
  wait "$timer"
  timer=
}

while read -r request first rest; do
  case $request in
    watch)
      set -- $rest
      grace=$first mark=$1 fd=$2 pid=${3:-}
      ;;
    until)
      forget
      end_later "$first" "$rest" &
      timer=$!
      ;;
    kill) kill -s "$first" $rest ;;
    done)
      forget
      exit 0
      ;;
  esac
done
[ "$mark" ] && end "$grace"
forget
exit 0
