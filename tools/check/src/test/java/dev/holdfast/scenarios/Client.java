package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Application.Call;

/** Either library. Thread-safe. */
interface Client {

    /** Blocks for as long as the library does. */
    long execute(Call call) throws InterruptedException;

    void close();
}
