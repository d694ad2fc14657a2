package io.siterecovery.pgctl;

/**
 * The training run for the packaged pgctl's class cache. A single process must fill the cache, so
 * this runs the commands in sequence.
 */
final class Training {

  public static void main(String... arguments) {
    int groups = Pgctl.run("get", "pg", "-A");
    int given = Pgctl.run("get", "pg", "-A", "--kubeconfig", arguments[0]);
    int status = Pgctl.run("status");
    System.exit(groups + given + status);
  }

  private Training() {}
}
