cp1
