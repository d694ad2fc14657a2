package io.siterecovery.tests.conformance;

/**
 * One property of a Kubernetes API server.
 *
 * @param sinceMinor first minor version of Kubernetes that has it
 */
public record Row(String area, String name, int sinceMinor, Check check) {

  /** Checks a server, and throws if it lacks the property. */
  public interface Check {
    void run(Target target) throws Exception;
  }

  /** A row that every server in use passes. */
  public static Row of(String area, String name, Check check) {
    return new Row(area, name, 0, check);
  }

  public Row since(int minor) {
    return new Row(area, name, minor, check);
  }

  /** {@code area: name}. */
  public String title() {
    return area + ": " + name;
  }
}
