package akkord.persistence.store;

import com.google.common.base.Throwables;
import com.google.common.cache.CacheBuilder;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Objects in an S3 bucket. An object is written by one request with Content-MD5, so the store verifies it and no multipart upload
 * can be left over. {@link WatchedConnections} bounds the requests: the SDK's own timeouts interrupt the thread, which would close the log file that it reads.
 */
final class S3Store implements ObjectStore {

    private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
    private static final int NOT_IMPLEMENTED = 501;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final String NO_SUCH_KEY = "NoSuchKey";
    private static final int VERSIONS_MAX = 100;

    /** How many timeouts a request may make no progress. */
    private static final int TIMEOUTS = 2;

    /** While it copies an object, AWS sends only blanks, and MinIO sends nothing. */
    private static final int TIMEOUTS_OF_COPY = 60;

    private static final Set<Integer> MISCONFIGURED = Set.of(301, 400, 401, 403, 404, NOT_IMPLEMENTED);
    /** Error codes with status 400 that are no fault of the settings. */
    private static final Set<String> TRANSIENT = Set.of(
            "RequestTimeout",
            "BadDigest",
            "IncompleteBody",
            "KMS.ThrottlingException",
            "KMS.KMSInternalException",
            "KMS.DependencyTimeoutException",
            "KMS.KeyUnavailableException");

    private final S3Client client;
    private final String bucket;
    private final String prefix;
    private final boolean signsContent;

    private final WatchedConnections connections;
    private final StoreSettings.BucketOptions options;

    /** The versions of the short-lived objects that this node has written to a versioned bucket, by key. */
    private final Map<String, String> versions = CacheBuilder.newBuilder()
            .maximumSize(VERSIONS_MAX)
            .<String, String>build()
            .asMap();

    /** Cloudflare R2 names a version in each response, but has no versions. */
    private volatile boolean hasVersions = true;

    private S3Store(S3Client client, WatchedConnections connections, StoreSettings settings) {
        this.connections = connections;
        this.options = settings.options();
        this.client = client;
        this.bucket = settings.bucket();
        this.prefix = settings.prefix();
        this.signsContent = settings.endpoint().startsWith("http://");
    }

    static ObjectStore open(StoreSettings settings) throws StoreException {
        WatchedConnections connections = new WatchedConnections(settings.timeout());
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(UrlConnectionHttpClient.create(connections))
                // Many stores refuse the SDK's newer checksums and its chunked encoding.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        if (!settings.accessKeyId().isEmpty())
            builder.credentialsProvider(StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(settings.accessKeyId(), settings.secretAccessKey())));
        try {
            if (!settings.endpoint().isEmpty())
                builder.endpointOverride(URI.create(settings.endpoint()))
                        .forcePathStyle(!settings.options().virtualHosted())
                        .region(regionOfEndpoint());
            if (!settings.region().isEmpty()) builder.region(Region.of(settings.region()));
            return new S3Store(builder.build(), connections, settings);
        } catch (SdkException | IllegalArgumentException unusable) {
            connections.close();
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "check akkord.store.region and akkord.store.endpoint: " + unusable.getMessage(),
                    unusable);
        }
    }

    /** Unlike the SDK's default, this does not ask EC2's metadata service: the machine's region says nothing about an endpoint. */
    private static Region regionOfEndpoint() {
        return new AwsRegionProviderChain(
                        new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                .getRegion();
    }

    private interface Request<T> {
        T send(WatchedConnections.Request watch) throws IOException;
    }

    private <T> T send(String what, String key, Request<T> request) throws StoreException {
        return send(what, key, TIMEOUTS, request);
    }

    private <T> T send(String what, String key, int timeouts, Request<T> request) throws StoreException {
        String failed = "cannot " + what + " " + nameOf(key) + ": ";
        try (WatchedConnections.Request watch = connections.begin(timeouts)) {
            return request.send(watch);
        } catch (S3Exception refused) {
            String code = codeOf(refused);
            if (code.equals(NO_SUCH_KEY)) throw StoreException.missing(nameOf(key));
            boolean isLasting = MISCONFIGURED.contains(refused.statusCode())
                    && !TRANSIENT.contains(code)
                    && !refused.isThrottlingException();
            throw new StoreException(
                    isLasting ? StoreException.Kind.MISCONFIGURED : StoreException.Kind.UNAVAILABLE,
                    failed + "the store answers " + refused.statusCode() + " " + code
                            + advice(refused.statusCode(), code),
                    refused);
        } catch (SdkException | IOException | UncheckedIOException unanswered) {
            if (Throwables.getCausalChain(unanswered).stream().anyMatch(CertificateException.class::isInstance))
                throw new StoreException(
                        StoreException.Kind.MISCONFIGURED,
                        failed
                                + "the store's certificate is not trusted; check akkord.store.endpoint, or add its authority"
                                + " to the JVM's trust store (-Djavax.net.ssl.trustStore): " + unanswered.getMessage(),
                        unanswered);
            throw new StoreException(StoreException.Kind.UNAVAILABLE, failed + unanswered.getMessage(), unanswered);
        }
    }

    private static String codeOf(S3Exception refused) {
        return refused.awsErrorDetails() == null
                ? ""
                : String.valueOf(refused.awsErrorDetails().errorCode());
    }

    private static String advice(int status, String code) {
        if (code.equals("NoSuchBucket")) return "; create the bucket, or correct akkord.store.bucket";
        if (status == 401 || status == 403) return "; check the access keys and their permissions for the bucket";
        if (status == 301 || code.equals("AuthorizationHeaderMalformed") || code.equals("InvalidRegionName"))
            return "; check akkord.store.region, or AWS_REGION if that is empty";
        if (code.equals("InvalidStorageClass")) return "; check akkord.store.storage-class";
        if (code.startsWith("KMS.") && !TRANSIENT.contains(code)) return "; check akkord.store.kms-key-id";
        if (status == NOT_IMPLEMENTED)
            return "; check that the store has akkord.store.server-side-encryption and storage-class as they are set";
        return "";
    }

    @Override
    public void put(String key, Content content) throws IOException {
        write(key, content);
    }

    @Override
    public void putShortLived(String key, Content content) throws IOException {
        String version = write(key, content).versionId();
        if (!hasVersions || version == null || version.equals("null")) return;
        String replaced = versions.put(key, version);
        if (replaced == null || replaced.equals(version)) return;
        try {
            deleteVersion(key, replaced);
        } catch (StoreException failed) {
            LOG.warn("A replaced version stays in the bucket: {}", failed.getMessage());
        }
    }

    private PutObjectResponse write(String key, Content content) throws IOException {
        String md5 = send("write", key, watch -> md5(content));
        // Without TLS the SDK reads the content once for its signature before it sends it.
        AtomicBoolean isSigning = new AtomicBoolean(signsContent);
        return send(
                "write",
                key,
                watch -> client.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + key)
                                .contentMD5(md5)
                                .serverSideEncryption(orNull(options.encryption()))
                                .ssekmsKeyId(orNull(options.kmsKeyId()))
                                .storageClass(storageClass(key)),
                        RequestBody.fromContentProvider(
                                () -> watch.sending(
                                        isSigning.getAndSet(false) ? content.openUnlimited() : content.open()),
                                content.length(),
                                "application/octet-stream")));
    }

    /** The other objects are small or short-lived, for which the colder classes charge more. */
    private @Nullable String storageClass(String key) {
        return key.endsWith(".log") ? orNull(options.storageClass()) : null;
    }

    private static @Nullable String orNull(String setting) {
        return setting.isEmpty() ? null : setting;
    }

    private static String md5(Content content) throws IOException {
        CRC32C crc = new CRC32C();
        try (DigestInputStream in = new DigestInputStream(
                new CheckedInputStream(content.openUnlimited(), crc), MessageDigest.getInstance("MD5"))) {
            in.transferTo(OutputStream.nullOutputStream());
            if ((int) crc.getValue() != content.crc32c())
                throw new IOException("the bytes do not match their checksum");
            return Base64.getEncoder().encodeToString(in.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("every JVM has MD5", absent);
        }
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        String range = "bytes=" + position + "-" + (position + length - 1);
        return send("read", key, watch -> {
            try (var in =
                    client.getObject(get -> get.bucket(bucket).key(prefix + key).range(range))) {
                Long available = in.response().contentLength();
                if (available == null) return watch.receiving(in).readNBytes(length);
                byte[] bytes = new byte[(int) Math.min(length, available)];
                if (watch.receiving(in).readNBytes(bytes, 0, bytes.length) < bytes.length)
                    throw new EOFException("the response ended early");
                return bytes;
            } catch (S3Exception refused) {
                if (refused.statusCode() == RANGE_NOT_SATISFIABLE) return new byte[0];
                throw refused;
            }
        });
    }

    @Override
    public void copy(String fromKey, String toKey) throws IOException {
        send(
                "copy",
                fromKey,
                TIMEOUTS_OF_COPY,
                watch -> client.copyObject(copy -> copy.sourceBucket(bucket)
                        .sourceKey(prefix + fromKey)
                        .destinationBucket(bucket)
                        .destinationKey(prefix + toKey)
                        .serverSideEncryption(orNull(options.encryption()))
                        .ssekmsKeyId(orNull(options.kmsKeyId()))
                        .storageClass(storageClass(toKey))));
    }

    @Override
    public void delete(String key) throws IOException {
        String version = versions.remove(key);
        if (hasVersions && version != null && deleteVersion(key, version)) return;
        send("delete", key, watch -> {
            try {
                return client.deleteObject(delete -> delete.bucket(bucket).key(prefix + key));
            } catch (S3Exception refused) {
                // AWS reports success for a missing object, and Google Cloud Storage an error.
                if (codeOf(refused).equals(NO_SUCH_KEY))
                    return DeleteObjectResponse.builder().build();
                throw refused;
            }
        });
    }

    /** Leaves no delete marker. Returns false if the store has no versions, or the bucket's policy or a lock forbids it. */
    private boolean deleteVersion(String key, String version) throws StoreException {
        try {
            send(
                    "delete",
                    key,
                    watch -> client.deleteObject(
                            delete -> delete.bucket(bucket).key(prefix + key).versionId(version)));
            return true;
        } catch (StoreException refused) {
            if (refused.kind() == StoreException.Kind.UNAVAILABLE) throw refused;
            if (refused.getCause() instanceof S3Exception answer && answer.statusCode() == NOT_IMPLEMENTED)
                hasVersions = false;
            return false;
        }
    }

    @Override
    public void list(String folder, Visitor visitor) throws IOException {
        String token = null;
        do {
            ListObjectsV2Response page = page(folder, null, token);
            for (S3Object object : page.contents()) visitor.visit(object.key().substring(prefix.length()));
            token = nextToken(page);
        } while (token != null);
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        int from = prefix.length() + folder.length();
        String token = null;
        do {
            ListObjectsV2Response page = page(folder, "/", token);
            page.commonPrefixes()
                    .forEach(common -> names.add(
                            common.prefix().substring(from, common.prefix().length() - 1)));
            token = nextToken(page);
        } while (token != null);
        return names;
    }

    private ListObjectsV2Response page(String folder, @Nullable String delimiter, @Nullable String token)
            throws IOException {
        return send(
                "list",
                folder,
                watch -> client.listObjectsV2(list -> list.bucket(bucket)
                        .prefix(prefix + folder)
                        .delimiter(delimiter)
                        .continuationToken(token)));
    }

    private static @Nullable String nextToken(ListObjectsV2Response page) {
        return Boolean.TRUE.equals(page.isTruncated()) ? page.nextContinuationToken() : null;
    }

    @Override
    public String nameOf(String key) {
        return "s3://" + bucket + "/" + prefix + key;
    }

    @Override
    public void close() {
        client.close();
        connections.close();
    }
}
