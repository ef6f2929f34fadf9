package akkord.persistence.log;

/** Whether the operating system's unwritten pages may have been lost since the logs were last open. */
public enum PageCache {
    /** Only the process ended, not the machine: at most the last write is incomplete. */
    KEPT,
    /** The machine may have restarted: anything above the recovery points may be missing or torn. */
    MAY_BE_LOST
}
