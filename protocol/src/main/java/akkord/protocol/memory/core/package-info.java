/** The rules of the memory budget: admission, the order of waiters, and eviction. No locks, threads or clock. */
@NullMarked
package akkord.protocol.memory.core;

import org.jspecify.annotations.NullMarked;
