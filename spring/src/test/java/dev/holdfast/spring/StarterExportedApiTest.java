package dev.holdfast.spring;

import dev.holdfast.lock.architecture.ExportedApiTest;

class StarterExportedApiTest extends ExportedApiTest {}
