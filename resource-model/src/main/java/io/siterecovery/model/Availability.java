package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.siterecovery.model.crd.Names;

/** Whether a VM does its work, wherever it runs. */
public enum Availability {
  RUNNING,
  CANNOT_WRITE,
  /** On purpose. */
  STOPPED,
  DOWN,
  UNKNOWN;

  @JsonValue
  @Override
  public String toString() {
    return Names.camelCase(this);
  }
}
