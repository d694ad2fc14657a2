# Posts the context of a recovery run to HOOK_URL. It follows no redirect and uses no proxy.
# Arguments: the address ranges that it may call, separated by commas, and the timeout in seconds.
# Exit codes: 2 invalid Secret, 3 address not allowed, 4 no response, 5 a status other than 2xx.
import http.client, ipaddress, json, os, signal, socket, ssl, sys, urllib.parse


def fail(code, why):
    print(why, file=sys.stderr)
    sys.exit(code)


def is_allowed(host):
    address = ipaddress.ip_address(host)
    address = getattr(address, "ipv4_mapped", None) or address
    return any(address in network for network in networks)


# The timeouts of sockets cover neither the resolver nor a response that trickles in.
signal.signal(signal.SIGALRM, lambda *_: fail(4, "no response within %s s" % sys.argv[2]))
signal.alarm(int(sys.argv[2]))

networks = [ipaddress.ip_network(one, strict=False) for one in sys.argv[1].split(",") if one]
token = os.environ.get("HOOK_TOKEN", "").strip()
try:
    url = urllib.parse.urlsplit(os.environ.get("HOOK_URL", "").strip())
    port = url.port or {"http": 80, "https": 443}[url.scheme]
    tls = ssl.create_default_context(cadata=os.environ.get("HOOK_CA") or None) if url.scheme == "https" else None
except (ValueError, KeyError, ssl.SSLError):
    fail(2, "url or ca.crt is invalid")
if tls and os.environ.get("HOOK_CA"):
    # Trust ca.crt as curl does. Python rejects the many private CAs that lack an extension of RFC 5280.
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    tls.verify_flags |= getattr(ssl, "VERIFY_X509_PARTIAL_CHAIN", 0)
if url.scheme not in ("http", "https") or not url.hostname or url.username:
    fail(2, "url must be http or https, without a user name")
if token and not (tls and token.isascii() and token.isprintable()):
    fail(2, "token must be one line, and requires https")

context = {name: os.environ["RECOVERY_" + name.upper()] for name in ("plan", "run", "type", "source", "target", "step")}
context["attempt"] = int(os.environ["RECOVERY_ATTEMPT"])
context["idempotencyKey"] = os.environ["RECOVERY_IDEMPOTENCY_KEY"]
headers = {"Host": url.netloc, "Content-Type": "application/json", "Idempotency-Key": context["idempotencyKey"]}
if token:
    headers["Authorization"] = "Bearer " + token

try:
    # The name is resolved once, so that it cannot change between the check and the call.
    found = [info[4][0] for info in socket.getaddrinfo(url.hostname, port, type=socket.SOCK_STREAM)]
    allowed = [host for host in found if is_allowed(host)]
    if not allowed:
        fail(3, "not in hook-cidrs: " + ", ".join(found))
    connection = http.client.HTTPConnection(url.hostname, port)
    for host in allowed:
        try:
            connection.sock = socket.create_connection((host, port), min(10, int(sys.argv[2])))
            break
        except OSError:
            if host == allowed[-1]:
                raise
    connection.sock.settimeout(int(sys.argv[2]))
    if tls:
        connection.sock = tls.wrap_socket(connection.sock, server_hostname=url.hostname)
    connection.request("POST", (url.path or "/") + (url.query and "?" + url.query), json.dumps(context), headers)
    status = connection.getresponse().status
except (OSError, ValueError, http.client.HTTPException) as error:
    # The text of some errors quotes the URL, which may be a credential.
    fail(4, "no response: " + (getattr(error, "strerror", None) or type(error).__name__))
if status // 100 != 2:
    fail(5, "HTTP status %d" % status)
