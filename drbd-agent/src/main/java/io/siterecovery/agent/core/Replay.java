package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads recorded streams of one node, one after the other. Each starts without any state, and the
 * state at the end of the last one is the result. Lines that begin with {@code #} are comments.
 */
public final class Replay implements LineSplitter.Lines {

  private final UnparsedLines unparsed = new UnparsedLines();
  private NodeView view = new NodeView("", "", unparsed);
  private final UnknownTokens unknown = new UnknownTokens();
  private LineSplitter splitter = new LineSplitter();
  private long lines;

  public void feed(byte[] bytes, int length) {
    splitter.feed(bytes, length, this);
  }

  /** Ends a recording. Text without a newline was cut off and is ignored. */
  public void end() {
    if (splitter.insideLine()) {
      lines++;
      view.unusable("line without an end");
    }
    view.settle();
    unknown.add(view.unknown());
    splitter = new LineSplitter();
  }

  /** Starts the next recording. */
  public void startNext() {
    view = new NodeView("", "", unparsed);
  }

  @Override
  public void line(String line) {
    if (line.startsWith("#")) {
      return;
    }
    lines++;
    if (view.read(line, null) == NodeView.Reading.MODULE_UNLOADED) {
      startNext();
    }
  }

  @Override
  public void tooLong() {
    lines++;
    view.unusable("line too long");
  }

  /** Unknown keys and words of all recordings so far. */
  public UnknownTokens unknown() {
    return unknown;
  }

  public NodeView view() {
    return view;
  }

  public Map<String, DrbdResourceState> states() {
    Map<String, DrbdResourceState> states = new TreeMap<>();
    for (String name : view.names()) {
      view.state(name).ifPresent(state -> states.put(name, state));
    }
    return states;
  }

  /** Number of lines, including unusable ones. */
  public long lines() {
    return lines;
  }

  public UnparsedLines unparsed() {
    return unparsed;
  }
}
