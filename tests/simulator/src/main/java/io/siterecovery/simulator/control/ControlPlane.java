package io.siterecovery.simulator.control;

import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All processes of the control plane, and the assignment of deployments to them. */
public final class ControlPlane {

  /** Session timeout, after which a process's deployments are reassigned. */
  private static final long SESSION = 6 * EventQueue.SECOND;

  private static final long CLOCK_INTERVAL = 10 * EventQueue.SECOND;

  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final ProcessEnvironment around;
  private final List<Tenant> tenants;
  private final List<Process> processes = new ArrayList<>();
  private final Map<Process, List<TenantProcess>> tenancies = new LinkedHashMap<>();
  private long assignments;
  private long maxClockOffset;

  public ControlPlane(
      EventQueue events, RandomSource random, RunTrace trace, ProcessEnvironment around) {
    this.events = events;
    this.random = random;
    this.trace = trace;
    this.around = around;
    this.tenants = around.world().tenants();
  }

  /** Sets the clock error of processes that start from now on. */
  public void clocksOff(long micros) {
    maxClockOffset = micros;
  }

  /** Starts a process, to which all deployments are assigned. */
  public Process start() {
    return start("cp" + (processes.size() + 1));
  }

  /** Restarts a stopped process under the same name. */
  public Process restart(Process ended) {
    return start(ended.name());
  }

  private Process start(String name) {
    long offset = random.between(-maxClockOffset, maxClockOffset);
    double rate = maxClockOffset == 0 ? 1 : 1 + random.between(-1000, 1000) / 1e6;
    Process process = new Process(name, events, trace, offset, rate);
    processes.add(process);
    trace.log(process.name(), () -> "starts with a clock offset of " + offset / 1000 + " ms");
    readClock(process);
    assign(process, nextAssignments());
    new OutageProcess(process, around).start();
    return process;
  }

  /** A real process has read the quorum cluster before it knows of any deployment. */
  private void readClock(Process process) {
    process.clock().request().accept(around.world().at(World.QUORUM).dateHeader());
    if (maxClockOffset > 0) {
      events.after(CLOCK_INTERVAL, () -> process.deliver(() -> readClock(process)));
    }
  }

  public List<Process> processes() {
    return processes;
  }

  public boolean anyAtWork() {
    return processes.stream().anyMatch(p -> p.alive() && !p.paused() && works(p));
  }

  private boolean works(Process process) {
    return !tenancies.getOrDefault(process, List.of()).isEmpty();
  }

  /** The process to which the broker has assigned the deployments. */
  public Process current() {
    return processes.getLast();
  }

  /**
   * The other processes learn that their deployments belong to the last one, each after a delay.
   * One that has worked meanwhile joins the group again, so all deployments are assigned again.
   */
  public void retireAllButLast() {
    for (Process process : processes.subList(0, processes.size() - 1)) {
      if (process.alive() && works(process)) {
        process.deliver(() -> {
          retire(process);
          reassign();
        });
      }
    }
  }

  private void retire(Process process) {
    List<TenantProcess> its = tenancies.put(process, List.of());
    if (its != null && !its.isEmpty()) {
      trace.log(process.name(), () -> "releases its deployments");
      its.forEach(TenantProcess::close);
    }
  }

  private void reassign() {
    Process process = current();
    // The broker numbers the assignments. A process that sleeps meanwhile gets an old number.
    long first = nextAssignments();
    process.deliver(() -> {
      tenancies.getOrDefault(process, List.of()).forEach(TenantProcess::close);
      trace.log(process.name(), () -> "is reassigned its deployments");
      assign(process, first);
    });
  }

  private long nextAssignments() {
    long first = assignments + 1;
    assignments += tenants.size();
    return first;
  }

  private void assign(Process process, long first) {
    List<TenantProcess> its = new ArrayList<>();
    long number = first;
    for (Tenant tenant : tenants) {
      TenantProcess tenancy = new TenantProcess(process, tenant, number++, around, random.fork());
      its.add(tenancy);
      tenancy.start();
    }
    tenancies.put(process, its);
  }

  /** Reassigns the deployments of a process once its session has timed out. */
  public void takeOverFrom(Process silent) {
    events.after(
        SESSION,
        () -> {
          if (current() == silent && (!silent.alive() || silent.paused())) {
            start();
            events.after(random.between(0, 20) * EventQueue.SECOND, this::retireAllButLast);
          }
        });
  }

  public void breakSomeWatch() {
    tenancies.getOrDefault(current(), List.of()).forEach(TenantProcess::breakSomeWatch);
  }

  /** Relists all broken watches now. */
  public void restartWatches() {
    tenancies.getOrDefault(current(), List.of()).forEach(TenantProcess::repairWatches);
  }
}
