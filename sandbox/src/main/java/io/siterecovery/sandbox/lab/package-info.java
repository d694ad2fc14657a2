/** QEMU guests with real DRBD, as the hosts of the quickstart's world. */
@NullMarked
package io.siterecovery.sandbox.lab;

import org.jspecify.annotations.NullMarked;
