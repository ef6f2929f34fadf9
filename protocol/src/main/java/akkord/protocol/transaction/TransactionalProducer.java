package akkord.protocol.transaction;

/**
 * The producer of a transactional write.
 *
 * @param joins whether a write implicitly adds its partition or group to the transaction (KIP-890); otherwise the
 *     producer has added it at the coordinator before
 */
public record TransactionalProducer(String transactionalId, boolean joins) {}
