package io.siterecovery.sandbox.players;

import java.util.List;

/**
 * A DRBD resource as LINSTOR defines it.
 *
 * @param volumeBytes size of each volume, from number 0 on
 * @param diskful nodes with data, all in sync at first
 * @param diskless nodes without data: tie-breakers and clients
 */
public record ResourceDefinition(
        String name,
        List<Long> volumeBytes,
        List<String> diskful,
        List<String> diskless,
        Options options) {

    public ResourceDefinition {
        volumeBytes = List.copyOf(volumeBytes);
        diskful = List.copyOf(diskful);
        diskless = List.copyOf(diskless);
    }

    public enum Protocol {
        A,
        C
    }

    public enum Quorum {
        OFF,
        MAJORITY
    }

    /** The treatment of writes while there is no quorum. */
    public enum OnNoQuorum {
        IO_ERROR,
        SUSPEND_IO
    }

    public record Options(Protocol protocol, Quorum quorum, OnNoQuorum onNoQuorum) {

        public Options(Protocol protocol, Quorum quorum) {
            this(protocol, quorum, OnNoQuorum.IO_ERROR);
        }
    }
}
