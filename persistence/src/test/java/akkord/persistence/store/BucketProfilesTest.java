package akkord.persistence.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.store.StoreException.Kind;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@link ObjectStore}, under the profile of each major service. */
@Tag("slow")
class BucketProfilesTest {

    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeAll
    static void askNoMetadataService() {
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) one.close();
    }

    @ParameterizedTest
    @EnumSource
    void theCheckOfAStartPassesAndLeavesNothing(BucketProfile profile) throws IOException {
        MockBucket bucket = bucket(profile);

        StoreCheck.run(store(bucket, profile, ""));

        assertThat(bucket.storedVersions()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void objectsAreReadInRangesListedAndDeleted(BucketProfile profile) throws IOException {
        ObjectStore store = store(bucket(profile), profile, "prefix = cluster");
        for (String key : List.of("a/1", "a/2", "a/3", "b/1", "c/1")) store.put(key, text("of " + key));

        assertThat(store.get("a/2", 3, 100)).asString(UTF_8).isEqualTo("a/2");
        assertThat(store.get("a/2", 6, 100)).isEmpty();
        assertThat(store.folders("")).containsExactly("a", "b", "c");
        store.list("a/", store::delete);
        assertThat(store.folders("")).containsExactly("b", "c");
        assertFails(() -> store.get("a/2", 0, 1), Kind.BAD_OBJECT, "is missing");
    }

    @ParameterizedTest
    @EnumSource
    void deletingAMissingObjectDoesNothing(BucketProfile profile) throws IOException {
        ObjectStore store = store(bucket(profile), profile, "");
        store.put("segment", text("records"));

        store.delete("segment");
        store.delete("segment");

        assertFails(() -> store.get("segment", 0, 1), Kind.BAD_OBJECT, "is missing");
    }

    @ParameterizedTest
    @EnumSource
    void aShortLivedObjectIsRenewedAndLeavesNothing(BucketProfile profile) throws IOException {
        MockBucket bucket = bucket(profile);
        ObjectStore store = store(bucket, profile, "");

        for (String version : List.of("1", "2", "3", "4")) {
            store.putShortLived("manifest", text(version));
            assertThat(store.get("manifest", 0, 10)).asString(UTF_8).isEqualTo(version);
        }
        store.delete("manifest");

        assertThat(bucket.storedVersions()).isZero();
        if (profile == BucketProfile.R2)
            assertThat(bucket.requests)
                    .filteredOn(request -> request.contains("versionId"))
                    .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"AWS", "MINIO"})
    void aCopyMayTakeLongerThanTheTimeout(BucketProfile profile) throws IOException {
        MockBucket bucket = bucket(profile);
        ObjectStore patient = store(bucket, profile, "");
        patient.put("old/0.log", text("records"));
        bucket.copiesTake(Duration.ofMillis(1500));

        store(bucket, profile, "timeout = 1 s").copy("old/0.log", "new/0.log");

        assertThat(patient.get("new/0.log", 0, 100)).asString(UTF_8).isEqualTo("records");
    }

    @ParameterizedTest
    @CsvSource({
        "AWS, bucket = other, akkord.store.bucket",
        "AWS, region = us-west-2, akkord.store.region",
        "MINIO, region = us-west-2, akkord.store.region",
        "MINIO, server-side-encryption = AES256, akkord.store.server-side-encryption",
        "R2, region = us-west-2, akkord.store.region",
        "R2, server-side-encryption = AES256, akkord.store.server-side-encryption",
        "GOOGLE_CLOUD_STORAGE, bucket = other, akkord.store.bucket"
    })
    void aWrongSettingIsNamed(BucketProfile profile, String setting, String name) throws IOException {
        ObjectStore store = store(bucket(profile), profile, setting);

        assertFails(() -> StoreCheck.run(store), Kind.MISCONFIGURED, name);
    }

    /** The SDK reads this property where it reads AWS_REGION. */
    @Test
    void theRegionOfTheEnvironmentCountsWithAnEndpoint() throws IOException {
        MockBucket bucket = bucket(BucketProfile.MINIO);
        System.setProperty("aws.region", BucketProfile.MINIO.region);
        open.add(() -> System.clearProperty("aws.region"));

        store(bucket, BucketProfile.MINIO, "region = \"\"").put("segment", text("records"));

        assertThat(bucket.storedVersions()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "400, KMS.ThrottlingException, UNAVAILABLE, KMS.ThrottlingException",
        "400, KMS.DisabledException, MISCONFIGURED, akkord.store.kms-key-id",
        "418, NeverHeardOf, UNAVAILABLE, 418 NeverHeardOf"
    })
    void anErrorIsAWrongSettingOnlyIfItLasts(int status, String code, Kind kind, String message) throws IOException {
        MockBucket bucket = bucket(BucketProfile.AWS);
        bucket.fail("PUT", status, code);
        ObjectStore store = store(bucket, BucketProfile.AWS, "");

        assertFails(() -> store.put("segment", text("records")), kind, message);
    }

    @Test
    void aWriteSucceedsAlthoughTheReplacedVersionCannotBeDeleted() throws IOException {
        MockBucket bucket = bucket(BucketProfile.AWS_WITH_VERSIONS);
        bucket.fail("DELETE", 500, "InternalError");
        ObjectStore store = store(bucket, BucketProfile.AWS_WITH_VERSIONS, "");

        store.putShortLived("manifest", text("1"));
        store.putShortLived("manifest", text("2"));

        assertThat(store.get("manifest", 0, 10)).asString(UTF_8).isEqualTo("2");
    }

    private MockBucket bucket(BucketProfile profile) throws IOException {
        MockBucket bucket = new MockBucket(profile);
        open.add(bucket);
        return bucket;
    }

    private ObjectStore store(MockBucket bucket, BucketProfile profile, String setting) throws IOException {
        String settings = """
                akkord.store {
                  bucket = %s, endpoint = "%s", region = %s, access-key-id = a, secret-access-key = s, timeout = 1 m
                  %s
                }
                """.formatted(MockBucket.NAME, bucket.endpoint(), profile.region, setting);
        ObjectStore store = StoreSettings.from(
                        ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference()))
                .open();
        open.add(store);
        return store;
    }

    private static Content text(String text) {
        return Content.of(text.getBytes(UTF_8));
    }

    private static void assertFails(ThrowingCallable call, Kind kind, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(StoreException.class, failed -> assertThat(failed.kind())
                        .isEqualTo(kind));
    }
}
