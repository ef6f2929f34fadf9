/**
 * Settings of topics, nodes, groups and loggers.
 * {@link SettingRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.setting;

import org.jspecify.annotations.NullMarked;
