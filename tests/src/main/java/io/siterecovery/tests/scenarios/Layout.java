package io.siterecovery.tests.scenarios;

import java.util.List;

/** The replica layouts, and what each must survive. Each has one group with one VM. */
enum Layout {
    NO_QUORUM("no-quorum", Recovery.CONFIRMATION, false),
    TIE_BREAKER_AT_DR("tiebreaker-dr+suspend-io", Recovery.UNATTENDED, true),
    TWO_AT_DR("two-at-dr", Recovery.UNATTENDED, true),
    TIE_BREAKER_AT_PRIMARY("tiebreaker-primary+suspend-io", Recovery.FORCED_PROMOTION, false),
    TIE_BREAKER_AT_THIRD_SITE("tiebreaker-third", Recovery.UNATTENDED, false),
    DISKLESS_VM("diskless-vm", Recovery.FORCED_PROMOTION, false),
    DISKLESS_VM_WITHOUT_VOTE("diskless-vm-no-vote+suspend-io", Recovery.CONFIRMATION, false),
    UNREACHABLE_TIE_BREAKER("tiebreaker-unreachable", Recovery.FORCED_PROMOTION, true),
    PROTOCOL_A("tiebreaker-dr+protocol-a", Recovery.UNATTENDED, true);

    static final List<Layout> ALL = List.of(values());

    /** What it takes to recover a group. */
    enum Recovery {
        UNATTENDED,
        CONFIRMATION,
        FORCED_PROMOTION
    }

    private final String label;
    private final Recovery recovery;
    private final boolean freezes;

    Layout(String label, Recovery recovery, boolean freezes) {
        this.label = label;
        this.recovery = recovery;
        this.freezes = freezes;
    }

    /** As in the quickstart's {@code --layout}. */
    String label() {
        return label;
    }

    /** The name of the group and of its VM. */
    String group() {
        return label.replace('+', '-');
    }

    /** After a loss of the primary site. */
    Recovery recovery() {
        return recovery;
    }

    /** Whether a VM at the primary site stops writing when the DR site or the link is lost. */
    boolean freezes() {
        return freezes;
    }
}
