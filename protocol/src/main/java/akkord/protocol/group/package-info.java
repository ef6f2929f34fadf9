/**
 * The messages of a group's coordinator. They cross nodes, since a coordinator runs wherever its shard does; {@link
 * akkord.protocol.group.GroupAccess} hides its location.
 */
@NullMarked
package akkord.protocol.group;

import org.jspecify.annotations.NullMarked;
