package io.siterecovery.sandbox.kubernetes.http;

import io.siterecovery.sandbox.kubernetes.api.ApiError;

/** The format of objects that a client requests in the Accept header. */
sealed interface ResponseFormat {
  /** The objects themselves. */
  record Plain() implements ResponseFormat {}

  /** Rows for printing. */
  record Table(String version) implements ResponseFormat {}

  /** Only the metadata, of one object or of a list. */
  record Partial(boolean list) implements ResponseFormat {
    /** Refuses the form of a list for one object, and the other way round. */
    void check(boolean isList) {
      if (list != isList) {
        throw new ApiError(
            406,
            "NotAcceptable",
            isList
                ? "you requested PartialObjectMetadata, but the requested object is" + " a list"
                : "you requested PartialObjectMetadataList, but the requested"
                    + " object is not a list");
      }
    }
  }

  /** The first format in the client's list that this server supports. */
  static ResponseFormat of(String accept) {
    for (MediaRange range : MediaRange.parse(accept)) {
      if (!range.isJson()) {
        continue;
      }
      String as = range.parameter("as");
      if (as.isEmpty()) {
        return new Plain();
      }
      boolean meta = range.parameter("g").equals("meta.k8s.io");
      if (meta && as.equals("Table")) {
        return new Table(range.parameter("v"));
      }
      if (meta && as.startsWith("PartialObjectMetadata")) {
        return new Partial(as.endsWith("List"));
      }
    }
    throw ApiError.notAcceptable("application/json");
  }
}
