package akkord.sharding.backup;

/** Hears how a backup or a restore goes. One call at a time, from any thread. */
public interface BackupListener {

    void copied(long records, long bytes);

    void remark(String sentence);
}
