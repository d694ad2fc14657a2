# Tries a port until it answers as it should, or time is over.
# Arguments: tcp|http, host, port, seconds, path, wanted status (empty: 200 to 399). None of them becomes part of a program.
attempt='
  exec 3<>"/dev/tcp/$2/$3" || exit
  [ "$1" = http ] || { echo open; exit; }
  printf "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n" "$5" "$2" >&3
  read -r _ code _ <&3 && echo "HTTP status $code"
'
said=
while [ "$SECONDS" -le "$4" ]; do
  said=$(timeout 5 bash -c "$attempt" attempt "$@" 2>/dev/null)
  case "${6:-any}: $said" in
    "any: open" | "any: HTTP status "[23]?? | "$6: HTTP status $6") exit 0 ;;
  esac
  sleep 1
done
echo "port $3: ${said:-no answer}"
exit 1
