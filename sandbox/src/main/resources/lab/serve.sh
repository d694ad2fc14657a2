# One connection from the lab. After the secret, each line is a command. Its answer is stdout, a line
# with the secret and the exit code, stderr, and the secret again.
read -r secret </secret
read -r given
[ "$given" = "$secret" ] || exit 1
echo "$secret"
NL='
'

# write_block DEVICE SLOT TEXT: returns when the disk has acknowledged the block.
write_block() {
    echo "$3" >"/tmp/block.$$"
    dd if="/tmp/block.$$" of="$1" bs=4096 seek="$2" conv=sync,notrunc,fsync oflag=direct status=none
}

trap 'rm -f /tmp/block.$$ /tmp/errors.$$' EXIT
while IFS= read -r line; do
    eval "$line" 2>"/tmp/errors.$$"
    answer="$NL$secret $?"
    while IFS= read -r line || [ -n "$line" ]; do answer="$answer$NL$line"; done <"/tmp/errors.$$"
    printf '%s\n' "$answer$NL$secret"
done
