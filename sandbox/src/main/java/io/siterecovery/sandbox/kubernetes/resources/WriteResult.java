package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The outcome of a write, in the version of the request.
 *
 * @param created whether an apply created the object
 */
public record WriteResult(ObjectNode object, List<String> warnings, boolean created) {
  WriteResult(ObjectNode object, List<String> warnings) {
    this(object, warnings, false);
  }
}
