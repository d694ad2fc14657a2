package io.siterecovery.sandbox.players;

import io.siterecovery.operator.NodeCommands;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node as the DRBD Operator sees it. No host has a kubelet, so this answers the commands that
 * read its directory, and passes all others on to the host. It has only Block volumes.
 */
record KubeletFiles(String node, DrbdHosts hosts, HolderPlayer holders) implements NodeCommands {

  static final String ROOT = "/var/lib/kubelet";

  private static final String DEVICES = ROOT + "/plugins/kubernetes.io/csi/volumeDevices/";
  private static final Pattern DEVICE = Pattern.compile(DEVICES + "([^/]+)/dev/([^/]+)");
  private static final Pattern SECRET =
      Pattern.compile(
          "head -c 64 " + ROOT + "/pods/([^/]+)/volumes/kubernetes.io~secret/([^/]+)/(\\S+)");

  @Override
  public Result run(List<String> command) throws IOException {
    Result result = respond(command);
    if (!hosts.isPowered(node)) {
      // Unlike a failed command, which the operator would report.
      throw new IllegalStateException(node + " has no power");
    }
    return result;
  }

  private Result respond(List<String> command) throws IOException {
    String line = String.join(" ", command.stream().map(this::resolved).toList());
    if (line.equals("cat /proc/self/mountinfo")) {
      return new Result(0, mounts(), "");
    }
    Matcher secret = SECRET.matcher(line);
    if (secret.matches()) {
      try {
        return file(holders.secret(node, secret.group(1), secret.group(2), secret.group(3)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
    if (line.contains(ROOT)) {
      return file(Optional.empty());
    }
    DrbdHosts.Output output = hosts.run(node, command.stream().map(this::resolved).toList());
    return new Result(
        output.exitCode(), String.join("\n", output.stdout()), String.join("\n", output.stderr()));
  }

  private String mounts() {
    StringBuilder lines = new StringBuilder();
    holders
        .volumes(node)
        .forEach((pod, volumes) ->
            volumes.forEach(volume ->
                lines.append(
                    "90 30 0:5 /disk %s%s/dev/%s rw - devtmpfs udev rw\n"
                        .formatted(DEVICES, volume, pod))));
    return lines.toString();
  }

  /** The host's own path of a device that the kubelet has mounted. */
  private String resolved(String argument) {
    Matcher device = DEVICE.matcher(argument);
    return device.matches()
        ? holders.device(node, device.group(2), device.group(1)).orElse(argument)
        : argument;
  }

  private static Result file(Optional<String> found) {
    return found
        .map(text -> new Result(0, text, ""))
        .orElse(new Result(1, "", "No such file or directory"));
  }
}
