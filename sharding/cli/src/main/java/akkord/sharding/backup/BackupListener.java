package akkord.sharding.backup;

/** Receives the progress of a backup or restore. Called from any thread, one call at a time. */
public interface BackupListener {

    BackupListener SILENT = new BackupListener() {
        @Override
        public void copied(long records, long bytes) {}

        @Override
        public void remark(String sentence) {}
    };

    void copied(long records, long bytes);

    void remark(String sentence);
}
