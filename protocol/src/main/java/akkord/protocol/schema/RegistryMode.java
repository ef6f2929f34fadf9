package akkord.protocol.schema;

/** Which changes the registry, or one subject, accepts. The journal stores these names. */
public enum RegistryMode {
    READWRITE,
    READONLY,
    /** For the whole registry: read-only, whatever the modes of subjects say. */
    READONLY_OVERRIDE,
    /** A registration brings its own id, and its compatibility is not checked. */
    IMPORT;

    public boolean isReadOnly() {
        return this == READONLY || this == READONLY_OVERRIDE;
    }
}
