/**
 * The root command {@code akkord}, and {@code start}. Depends on {@code cli} and {@code node}; no other package depends
 * on this one.
 */
@NullMarked
package akkord.sharding;

import org.jspecify.annotations.NullMarked;
