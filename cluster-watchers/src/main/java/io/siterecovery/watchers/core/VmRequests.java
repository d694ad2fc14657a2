package io.siterecovery.watchers.core;

import io.siterecovery.events.cluster.VirtualMachineFact.RevisionPin;
import java.util.ArrayList;
import java.util.List;

/** Reads what a VM asks of KubeVirt besides its run strategy: a start, and fixed revisions. */
final class VmRequests {

  /** A restart is a stop request followed by a start request, so every entry counts. */
  static boolean hasStart(Tree vm) {
    for (Tree request : vm.at("status", "stateChangeRequests").items()) {
      if (request.at("action").textOr("").equals("Start")) {
        return true;
      }
    }
    return false;
  }

  static List<RevisionPin> pins(Tree vm) {
    List<RevisionPin> pins = new ArrayList<>();
    for (String field : List.of("instancetype", "preference")) {
      String pinned = vm.at("spec", field, "revisionName").textOr("");
      if (!pinned.isEmpty()) {
        Tree inStatus = vm.at("status", field + "Ref", "controllerRevisionRef", "name");
        pins.add(new RevisionPin(field, pinned, pinned.equals(inStatus.text())));
      }
    }
    return pins;
  }

  private VmRequests() {}
}
