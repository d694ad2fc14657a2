package io.siterecovery.pgctl.resource;

/** The namespace and name of a group given on the command line. */
public record GroupName(String namespace, String name) {

  /** Reads {@code <name>} or {@code <namespace>/<name>}, as {@code pgctl status} prints it. */
  public static GroupName of(String argument, String namespace) {
    int slash = argument.indexOf('/');
    return slash < 0
        ? new GroupName(namespace, argument)
        : new GroupName(argument.substring(0, slash), argument.substring(slash + 1));
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
