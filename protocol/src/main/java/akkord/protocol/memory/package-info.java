/**
 * The node's memory budget, in which every door counts what it holds for clients (decision 32). A door opens an
 * {@link akkord.protocol.memory.MemoryAccount} for each connection, request or stream. The rules are in {@code core}. Knows no
 * door and no protocol.
 */
@NullMarked
package akkord.protocol.memory;

import org.jspecify.annotations.NullMarked;
