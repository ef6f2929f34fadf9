package akkord.persistence.store;

import java.util.Set;

/** How the major services with S3's interface differ, according to their documents and sources. {@link MockBucket} acts on it. */
enum BucketProfile {
    AWS("eu-central-1", "AuthorizationHeaderMalformed", Quirk.BLANKS_DURING_COPY, Quirk.ENCRYPTS_ON_REQUEST),
    AWS_WITH_VERSIONS(
            "eu-central-1",
            "AuthorizationHeaderMalformed",
            Quirk.BLANKS_DURING_COPY,
            Quirk.ENCRYPTS_ON_REQUEST,
            Quirk.KEEPS_VERSIONS),
    MINIO("basement", "AuthorizationHeaderMalformed"),
    R2("auto", "InvalidRegionName", Quirk.NAMES_VERSIONS_BUT_HAS_NONE),
    GOOGLE_CLOUD_STORAGE("auto", "", Quirk.REFUSES_TO_DELETE_A_MISSING_OBJECT, Quirk.REFUSES_NEWER_CHECKSUMS);

    enum Quirk {
        /** The response to a copy begins at once. Without this, nothing is sent until the copy has ended. */
        BLANKS_DURING_COPY,
        /** Without this, a request for encryption gets 501. MinIO answers so if it has no key service. */
        ENCRYPTS_ON_REQUEST,
        KEEPS_VERSIONS,
        /** A write's response has a version id, and a request with one gets 501. */
        NAMES_VERSIONS_BUT_HAS_NONE,
        REFUSES_TO_DELETE_A_MISSING_OBJECT,
        REFUSES_NEWER_CHECKSUMS
    }

    final String region;

    /** The error code for a request that is signed for another region; empty if the service takes any. */
    final String wrongRegion;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Quirk> quirks;

    BucketProfile(String region, String wrongRegion, Quirk... quirks) {
        this.region = region;
        this.wrongRegion = wrongRegion;
        this.quirks = Set.of(quirks);
    }

    boolean has(Quirk quirk) {
        return quirks.contains(quirk);
    }
}
