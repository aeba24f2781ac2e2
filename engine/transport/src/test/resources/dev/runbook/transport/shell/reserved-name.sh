rb_fail() { :; }
