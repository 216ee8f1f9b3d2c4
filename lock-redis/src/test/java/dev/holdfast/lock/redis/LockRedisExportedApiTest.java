package dev.holdfast.lock.redis;

import dev.holdfast.lock.architecture.ExportedApiTest;

class LockRedisExportedApiTest extends ExportedApiTest {}
