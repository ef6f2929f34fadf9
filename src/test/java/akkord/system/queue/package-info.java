/** Work queues on real nodes. */
package akkord.system.queue;
