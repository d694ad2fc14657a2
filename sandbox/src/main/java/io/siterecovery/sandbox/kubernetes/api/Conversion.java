package io.siterecovery.sandbox.kubernetes.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** Converts objects between the version that a client uses and the stored version. */
public interface Conversion {
  void toStored(ObjectNode object);

  void fromStored(ObjectNode object);

  /** True where both forms are the same, so that stored bytes can be sent as they are. */
  default boolean isIdentity() {
    return false;
  }

  Conversion NONE =
      new Conversion() {
        @Override
        public void toStored(ObjectNode object) {}

        @Override
        public void fromStored(ObjectNode object) {}

        @Override
        public boolean isIdentity() {
          return true;
        }
      };

  /**
   * A conversion between versions that differ only in their names, as for custom resources without
   * a webhook.
   */
  static Conversion renaming(String servedApiVersion, String storedApiVersion) {
    return new Conversion() {
      @Override
      public void toStored(ObjectNode object) {
        object.put("apiVersion", storedApiVersion);
      }

      @Override
      public void fromStored(ObjectNode object) {
        object.put("apiVersion", servedApiVersion);
      }
    };
  }
}
