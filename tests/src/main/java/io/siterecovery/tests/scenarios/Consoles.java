package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.guest.TestGuest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Follows the serial console of every guest, and keeps what it reports outside the clusters. A pod
 * takes its log with it, and a site that is off shows none.
 */
final class Consoles implements Disks, AutoCloseable {

  /** A host without power does not close its connections. */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private static final int MAX_LINE_LENGTH = 1000;

  private record Totals(long missing, long ioErrors, long checkedStarts) {

    static Totals of(GuestHistory history) {
      return new Totals(history.missing(), history.ioErrors(), history.checkedStarts());
    }
  }

  private final Session session;
  private final Clusters clusters;
  private final Map<Layout, GuestHistory> histories = new LinkedHashMap<>();
  private final Map<Layout, Long> footprints = new HashMap<>();
  private final Map<Layout, Totals> atBegin = new HashMap<>();
  private final Set<GuestHistory.Source> followed = ConcurrentHashMap.newKeySet();

  /** Why a console could not be read at the last attempt. */
  private final Map<GuestHistory.Source, String> refusals = new ConcurrentHashMap<>();

  private Instant began = Instant.now();
  private volatile boolean closed;

  Consoles(Session session, Clusters clusters, List<TestVm> vms) {
    this.session = session;
    this.clusters = clusters;
    for (TestVm vm : vms) {
      Layout layout = vm.layout();
      footprints.put(layout, (long) vm.blocks() * BLOCK_BYTES);
      histories.put(layout, new GuestHistory(news -> session.log(layout.label() + ": " + news)));
    }
  }

  /** Call this once no VM of an earlier run has the name of a new one. */
  void start() {
    for (Site site : Site.values()) {
      Thread.ofPlatform().daemon().start(() -> discover(site));
    }
  }

  private void discover(Site site) {
    Set<String> running = new HashSet<>();
    while (!closed) {
      try {
        for (JsonNode pod : clusters.list(site, ResourceKind.POD)) {
          // A pod that was seen running is read once more after its end, for its last
          // lines.
          if (Vms.phase(pod).equals("Running")) {
            running.add(Clusters.uid(pod));
            follow(site, pod);
          } else if (running.remove(Clusters.uid(pod))) {
            follow(site, pod);
          }
        }
      } catch (Failure _) {
        // The site is off. The scenario's waits report that if it matters.
      }
      session.last(session.pace().poll());
    }
  }

  private void follow(Site site, JsonNode pod) {
    for (Layout layout : histories.keySet()) {
      Vms.launched(pod, layout)
          .map(vmi -> new GuestHistory.Source(site, vmi.path("uid").asText(), Clusters.name(pod)))
          .filter(followed::add)
          .ifPresent(source -> Thread.ofPlatform().daemon().start(() -> read(layout, source)));
    }
  }

  private void read(Layout layout, GuestHistory.Source source) {
    String path =
        ApiServer.path(ResourceKind.POD, clusters.namespace(), source.pod())
            + "/log?follow=true&container="
            + TestGuest.CONSOLE_CONTAINER;
    GuestHistory.Reader history = history(layout).reader(source);
    StringBuilder all = new StringBuilder();
    try (InputStream log = clusters.at(source.site()).stream(path, SILENCE)) {
      refusals.remove(source);
      lines(
          new BufferedReader(new InputStreamReader(log, StandardCharsets.UTF_8)),
          line -> {
            history.read(line, Instant.now());
            all.append(line).append('\n');
          });
    } catch (Failure e) {
      if (!e.sentence().equals(refusals.put(source, e.sentence()))) {
        session.log("%s: cannot read the console: %s".formatted(layout.label(), e.sentence()));
      }
    } catch (IOException _) {
      // The next attempt reads the whole log again.
    } finally {
      save(source, all.toString());
      followed.remove(source);
    }
  }

  /** A line that is cut off would show a wrong number, so only whole lines count. */
  private void lines(Reader text, Consumer<String> each) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = text.read(); next >= 0 && !closed; next = text.read()) {
      if (next == '\n') {
        each.accept(line.toString());
        line.setLength(0);
      } else if (line.length() < MAX_LINE_LENGTH) {
        line.append((char) next);
      }
    }
  }

  private void save(GuestHistory.Source source, String log) {
    Path file =
        session.folder().resolve(clusters.name(source.site()) + "-" + source.pod() + ".log");
    try {
      if (log.length() > file.toFile().length()) {
        Files.writeString(file, log);
      }
    } catch (IOException e) {
      session.log("cannot save %s: %s".formatted(file, e.getMessage()));
    }
  }

  @Override
  public void begin() {
    began = Instant.now();
    histories.forEach((layout, history) -> atBegin.put(layout, Totals.of(history)));
  }

  /** From outside, a running launcher pod is the closest sign of an open device. */
  @Override
  public boolean isOpen(Layout layout, Site site) {
    return new Vms(clusters, site)
        .pods().stream()
            .filter(pod -> Vms.phase(pod).equals("Running"))
            .anyMatch(pod -> Vms.launched(pod, layout).isPresent());
  }

  @Override
  public long acknowledgedSince(Instant since, Layout layout, Site site) {
    return history(layout).acknowledgedSince(since.isAfter(began) ? since : began, site)
        * BLOCK_BYTES;
  }

  /** {@link ClusterTestbed#unchecked} says so. */
  @Override
  public boolean wasOpenTwice(Layout layout) {
    return false;
  }

  @Override
  public boolean wasWrittenTwice(Layout layout) {
    return history(layout).wasWrittenTwice(began);
  }

  @Override
  public long lost(Layout layout) {
    return (history(layout).missing() - before(layout).missing()) * BLOCK_BYTES;
  }

  @Override
  public long footprint(Layout layout) {
    return requireNonNull(footprints.get(layout));
  }

  /** The last lines of a guest can be lost with its pod. */
  @Override
  public boolean isExact() {
    return false;
  }

  List<String> faultyStarts(Layout layout) {
    return history(layout).faultyStarts(began);
  }

  long ioErrors(Layout layout) {
    return history(layout).ioErrors() - before(layout).ioErrors();
  }

  /** How often the guest has read its disk back since {@link #begin}. */
  long checkedStarts(Layout layout) {
    return history(layout).checkedStarts() - before(layout).checkedStarts();
  }

  private Totals before(Layout layout) {
    return requireNonNull(atBegin.get(layout));
  }

  private GuestHistory history(Layout layout) {
    return requireNonNull(histories.get(layout));
  }

  @Override
  public void close() {
    closed = true;
  }
}
