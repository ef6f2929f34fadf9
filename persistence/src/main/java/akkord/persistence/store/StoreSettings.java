package akkord.persistence.store;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** Where the object store is: a part of the block {@code akkord.store}, explained in {@code reference.conf}. Empty texts are unset. */
public record StoreSettings(
        String folder,
        String bucket,
        String prefix,
        String endpoint,
        String region,
        String accessKeyId,
        String secretAccessKey,
        Duration timeout,
        BucketOptions options) {

    /**
     * How objects are addressed and kept in a bucket.
     *
     * @param encryption the value of the header {@code x-amz-server-side-encryption}
     * @param storageClass for the objects that hold records
     */
    public record BucketOptions(boolean virtualHosted, String encryption, String kmsKeyId, String storageClass) {

        public static final BucketOptions NONE = new BucketOptions(false, "", "", "");

        public BucketOptions {
            if (!Set.of("", "AES256", "aws:kms", "aws:kms:dsse").contains(encryption))
                throw new IllegalArgumentException("akkord.store.server-side-encryption is \"" + encryption
                        + "\", expected AES256, aws:kms or aws:kms:dsse");
            if (!kmsKeyId.isEmpty() && !encryption.startsWith("aws:kms"))
                throw new IllegalArgumentException(
                        "akkord.store.kms-key-id needs akkord.store.server-side-encryption = \"aws:kms\"");
            if (Set.of("GLACIER", "DEEP_ARCHIVE").contains(storageClass))
                throw new IllegalArgumentException("akkord.store.storage-class is " + storageClass
                        + ", whose objects cannot be read at once: choose another, such as GLACIER_IR");
        }
    }

    /**
     * @param config the whole configuration of the node
     * @throws IllegalArgumentException if the settings contradict each other
     */
    public static StoreSettings from(Config config) {
        Config store = config.getConfig("akkord.store");
        return new StoreSettings(
                store.getString("folder"),
                store.getString("bucket"),
                store.getString("prefix"),
                store.getString("endpoint"),
                store.getString("region"),
                store.getString("access-key-id"),
                store.getString("secret-access-key"),
                store.getDuration("timeout"),
                new BucketOptions(
                        store.getBoolean("virtual-hosted"),
                        store.getString("server-side-encryption"),
                        store.getString("kms-key-id"),
                        store.getString("storage-class")));
    }

    public StoreSettings {
        if (!folder.isEmpty() && !bucket.isEmpty())
            throw new IllegalArgumentException("akkord.store.folder and akkord.store.bucket are both set: choose one");
        if (accessKeyId.isEmpty() != secretAccessKey.isEmpty())
            throw new IllegalArgumentException(
                    "set both akkord.store.access-key-id and akkord.store.secret-access-key, or neither");
        if (!endpoint.isEmpty() && !endpoint.matches("https?://[^/\\s]+.*"))
            throw new IllegalArgumentException("akkord.store.endpoint is \"" + endpoint
                    + "\", expected a URL that begins with http:// or https://");
        if (!prefix.isEmpty() && !prefix.endsWith("/")) prefix += "/";
    }

    /** Sends no request. Without a folder or bucket, every call of the result fails and says so. */
    public ObjectStore open() throws StoreException {
        if (!bucket.isEmpty()) return S3Store.open(this);
        return folder.isEmpty() ? new AbsentStore() : new FolderStore(Path.of(folder), prefix);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return bucket.isEmpty() ? "the folder " + folder : "the bucket " + bucket;
    }
}
