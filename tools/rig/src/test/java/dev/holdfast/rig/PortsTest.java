package dev.holdfast.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PortsTest {

    /** Two servers that start on one port both appear to be up, and their tests share the one that is. */
    @Test
    void noPortIsGivenTwice() {
        assertThat(Stream.generate(Ports::free).limit(500)).doesNotHaveDuplicates();
    }

    @Test
    void connectionsAreRefused() {
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), Ports.free()).close())
                .isInstanceOf(ConnectException.class);
    }
}
