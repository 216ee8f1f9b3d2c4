package dev.holdfast.redis;

import dev.holdfast.lock.architecture.ExportedApiTest;

class RedisExportedApiTest extends ExportedApiTest {}
