package akkord.protocol.partition;

/**
 * Any message in the mailbox of a partition replica's actor. Commands are a subtype, so they reach the actor without a
 * wrapper.
 */
public sealed interface PartitionMessage permits PartitionCommand, PartitionMessage.Internal {

    /**
     * The actor's own messages. Only a sealed interface beside the actor extends this one; it cannot be listed here,
     * because it is in a module that depends on this one.
     */
    non-sealed interface Internal extends PartitionMessage {}
}
